import { html, useEffect, useRef, useState } from './view.js';
import { ask, setLogin } from './api.js';
import { Failure } from './parts.js';

export function Login() {
  const [error, setError] = useState(null);
  const first = useRef();
  useEffect(() => first.current.focus(), []);
  const submit = (event) => {
    event.preventDefault();
    const { user, password, database } = Object.fromEntries(new FormData(event.target));
    ask('login', { user, password, database }).then((token) => setLogin({ token, user, database }), setError);
  };
  return html`
    <form class="card login" onSubmit=${submit}>
      <h1>Log in</h1>
      <p class="faint">The console can do what this role can do in psql.</p>
      <label>Role <input name="user" defaultValue="postgres" autocomplete="username" required ref=${first} /></label>
      <label>Password or token <input name="password" type="password" autocomplete="current-password" /></label>
      <label>Database <input name="database" defaultValue="postgres" required /></label>
      <${Failure} error=${error} />
      <button class="primary">Log in</button>
    </form>`;
}
