//go:build deployments

package deployments

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

const chart = "../../deploy/helm/polyreme"

// apiServer is Kubernetes without anything that runs pods.
type apiServer struct {
	t *testing.T
	host
	config string
}

func startAPIServer(t *testing.T, h host) *apiServer {
	dir := t.TempDir()
	must(t, nil, "sh", "-c", `cd "$1" && echo 'token,admin,1,system:masters' >tokens && openssl genrsa -out key 2048`, "sh", dir)
	harness.Background(t, nil, "ip", h.in("etcd --data-dir", dir+"/etcd")...)
	harness.Background(t, nil, "ip", h.in("kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --service-cluster-ip-range=10.10.0.0/24 "+
		"--service-account-issuer=test --advertise-address="+h.addr, "--cert-dir="+dir, "--token-auth-file="+dir+"/tokens",
		"--service-account-key-file="+dir+"/key", "--service-account-signing-key-file="+dir+"/key")...)
	s := &apiServer{t, h, dir + "/config"}
	config := `{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], users: [{name: u, user: {token: token}}],
 clusters: [{name: c, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]}`
	if err := os.WriteFile(s.config, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	harness.Await(t, "the API server is ready", func() bool { return s.ask("/readyz") == "ok" })
	return s
}

func (s *apiServer) ask(path string, args ...string) string {
	out, _ := harness.Run(s.t, nil, "ip", s.in("curl -sk", append(args, "-H", "Authorization: Bearer token", "https://127.0.0.1:6443"+path)...)...)
	return out
}

// create wants an object to be taken without a warning.
func (s *apiServer) create(path, yaml string) {
	answer := s.ask(path+"?fieldValidation=Strict", "-i", "-H", "Content-Type: application/yaml", "--data-binary", yaml)
	if !strings.HasPrefix(answer, "HTTP/2 201") || strings.Contains(answer, "\nwarning:") {
		s.t.Fatalf("%s: %s", path, answer)
	}
}

func (s *apiServer) namespace(name string) {
	s.create("/api/v1/namespaces", "{metadata: {name: "+name+", labels: {pod-security.kubernetes.io/warn: restricted}}, kind: Namespace, apiVersion: v1}\n")
}

func decode[T any](t *testing.T, text string, into *T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), into); err != nil {
		t.Fatalf("%v: %.200s", err, text)
	}
}

// variables returns those of a pod that have a value or refer to a ConfigMap.
func (s *apiServer) variables(pod podSpec) (all []string) {
	for _, v := range pod.Containers[0].Env {
		if ref := v.ValueFrom.ConfigMapKeyRef; ref.Name != "" {
			var configMap struct{ Data map[string]string }
			decode(s.t, s.ask("/api/v1/namespaces/shop/configmaps/"+ref.Name), &configMap)
			v.Value = configMap.Data[ref.Key]
		}
		if v.Value != "" {
			all = append(all, v.Name+"="+v.Value)
		}
	}
	return all
}

// podSpec is what the kubelet needs of a pod.
type podSpec struct {
	SecurityContext struct{ RunAsUser int }
	Volumes         []struct {
		Name   string
		Secret struct{ SecretName string }
	}
	Containers []struct {
		Args []string
		Env  []struct {
			Name, Value string
			ValueFrom   struct{ ConfigMapKeyRef struct{ Name, Key string } }
		}
		VolumeMounts []struct{ Name, MountPath string }
		Ports        []struct {
			Name          string
			ContainerPort int
		}
		StartupProbe, LivenessProbe, ReadinessProbe probe
	}
}

type probe struct{ HTTPGet endpoint }

// endpoint is a path at a named port of a pod.
type endpoint struct{ Scheme, Port, Path string }

// kubelet runs the pods of the StatefulSet. Each start of one has a new address, and the old volume.
type kubelet struct {
	t       *testing.T
	net     *network
	client  host
	dir     string // with the volumes, the Secrets and the program
	ca      string // is the file that clients trust
	secrets []string
	env     []string // of the pod template
	spec    podSpec
	pods    [3]pod
}

type pod struct {
	host
	process *exec.Cmd
}

const nodes = "db-nodes.shop.svc.cluster.local"

func (k *kubelet) start(i int) {
	name, c, p := fmt.Sprint("db-", i), k.spec.Containers[0], &k.pods[i]
	p.host = k.net.add(name)
	k.publish()
	volume, user := filepath.Join(k.dir, name), fmt.Sprint(k.spec.SecurityContext.RunAsUser)
	must(k.t, nil, "install", "-d", "-m", "770", "-g", user, volume)
	args := p.in("setpriv --clear-groups --no-new-privs --pdeathsig KILL --reuid " + user + " --regid " + user + " " + k.dir + "/polyreme")
	local := strings.NewReplacer(append(k.secretMounts(), "$(POD_NAME)", name, "$(POD_NAMESPACE)", "shop", "="+c.VolumeMounts[0].MountPath, "="+volume)...)
	for _, arg := range c.Args {
		args = append(args, local.Replace(arg))
	}
	p.process = exec.Command("ip", args...)
	p.process.Env, p.process.Stderr = append(slices.Clone(k.secrets), "PATH="+os.Getenv("PATH")), k.t.Output()
	for _, variable := range k.env {
		p.process.Env = append(p.process.Env, local.Replace(variable))
	}
	if err := p.process.Start(); err != nil {
		k.t.Fatal(err)
	}
}

// secretMounts returns the path of each Secret in the container, followed by the directory that has its files here.
func (k *kubelet) secretMounts() (paths []string) {
	for _, v := range k.spec.Volumes {
		for _, mount := range k.spec.Containers[0].VolumeMounts {
			if mount.Name == v.Name && v.Secret.SecretName != "" {
				paths = append(paths, "="+mount.MountPath, "="+filepath.Join(k.dir, v.Secret.SecretName))
			}
		}
	}
	return paths
}

// publish is the DNS of the headless Service. That of the clients leads to the first pod.
func (k *kubelet) publish() {
	var names string
	for i, p := range k.pods {
		if p.name != "" {
			names += fmt.Sprintf("%s db-%d.%s %[3]s\n", p.addr, i, nodes)
		}
	}
	for _, p := range k.pods {
		if p.name != "" {
			p.resolves(k.t, names)
		}
	}
	k.client.resolves(k.t, names+k.pods[0].addr+" db.shop.svc\n")
}

func (k *kubelet) stop(i int, signal syscall.Signal) {
	if p := &k.pods[i]; p.process != nil {
		p.process.Process.Signal(signal)
		if err := p.process.Wait(); err != nil && signal == syscall.SIGTERM {
			k.t.Errorf("pod %d: %v", i, err)
		}
		k.net.ip(p.host, "link delete eth0")
		*p = pod{}
	}
}

func (k *kubelet) url(i int, e endpoint) string {
	for _, port := range k.spec.Containers[0].Ports {
		if port.Name == e.Port {
			return fmt.Sprintf("%s://%s:%d%s", e.Scheme, k.pods[i].addr, port.ContainerPort, e.Path)
		}
	}
	k.t.Fatalf("a pod has no port %s", e.Port)
	return ""
}

func (k *kubelet) awaitReady(i int) {
	c := k.spec.Containers[0]
	for _, probe := range []probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
		url := k.url(i, probe.HTTPGet)
		harness.Await(k.t, url+" answers 200", func() bool {
			_, err := harness.Run(k.t, nil, "ip", k.client.in("curl -skf -m 3", url)...)
			return err == nil
		})
	}
}

func (k *kubelet) psql(host, sql string) (string, error) {
	return harness.Run(k.t, nil, "ip", k.client.in("psql -XAtq", "-c", sql,
		"postgres://postgres:secret@"+host+"/postgres?sslmode=verify-full&sslrootcert="+k.ca)...)
}

func TestKubernetes(t *testing.T) {
	t.Setenv("PATH", must(t, nil, "../../scripts/kubernetes-bin.sh")+":"+os.Getenv("PATH"))
	net := newNetwork(t)
	api := startAPIServer(t, net.add("control"))

	manifests := must(t, nil, "helm", "template", "polyreme", chart) + "\n"
	golden.File(t, "../../deploy/kubernetes/polyreme.yaml", manifests)
	api.namespace("plain")
	for _, object := range strings.Split(manifests, "---\n")[1:] {
		for kind, path := range map[string]string{"ConfigMap": "/api/v1/%s/configmaps", "Service": "/api/v1/%s/services", "StatefulSet": "/apis/apps/v1/%s/statefulsets", "PodDisruptionBudget": "/apis/policy/v1/%s/poddisruptionbudgets"} {
			if strings.Contains(object, "\nkind: "+kind+"\n") {
				api.create(fmt.Sprintf(path, "namespaces/plain"), object)
			}
		}
	}

	dir, err := os.MkdirTemp("", "kubelet") // which the pods' user can reach
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	must(t, nil, "sh", "-c", `chmod 755 "$1" && cp "$2" "$1/polyreme" && install -d -m 777 "$1/archive"`, "sh", dir, harness.Binary(t))
	k := &kubelet{t: t, net: net, client: net.add("client"), dir: dir, ca: dir + "/db-0/node/tls/ca.crt"}
	k.secrets = []string{"POLYREME_PASSWORD=secret", "POLYREME_TOKEN=" + must(t, nil, harness.Binary(t), "cluster", "token", "--new-cluster")}
	api.namespace("shop")
	release := func(values string) (template string) {
		must(t, []string{"KUBECONFIG=" + api.config}, "ip", api.in("helm upgrade --install -n shop db "+chart, "--set", "archive="+dir+"/archive,"+values)...)
		var set struct {
			Spec struct{ Template json.RawMessage }
		}
		var pod struct{ Spec podSpec }
		decode(t, api.ask("/apis/apps/v1/namespaces/shop/statefulsets/db"), &set)
		decode(t, string(set.Spec.Template), &pod)
		k.spec, k.env = pod.Spec, api.variables(pod.Spec)
		return string(set.Spec.Template)
	}
	all := func(do func(int)) {
		for i := len(k.pods) - 1; i >= 0; i-- {
			do(i)
		}
	}
	defer all(func(i int) { k.stop(i, syscall.SIGKILL) })
	write := func(sql, want string) {
		t.Helper()
		if out, err := k.psql("db.shop.svc", sql); err != nil || strings.TrimSpace(out) != want {
			t.Fatalf("%s: %s %v", sql, out, err)
		}
	}

	mounting := release("tls.secretName=web,archiveCA.configMapName=store,archiveCA.key=root.pem," +
		"extraVolumes[0].name=share,extraVolumes[0].persistentVolumeClaim.claimName=nfs,extraVolumeMounts[0].name=share,extraVolumeMounts[0].mountPath=/share")
	has(t, mounting, `"secretName": "web"`, `"key": "root.pem"`, `"claimName": "nfs"`)
	has(t, fmt.Sprint(k.spec.Containers[0].VolumeMounts, k.spec.Containers[0].Args, k.env), "{tmp /tmp}", "{share /share}",
		"{tls /etc/polyreme/tls}", "--tls-key=/etc/polyreme/tls/tls.key", "{archive-ca /etc/polyreme/archive-ca}", "SSL_CERT_FILE=/etc/polyreme/archive-ca/ca.crt")
	if release("flags.log-level=WARN,replicas=5") != release("flags.log-level=WARN") {
		t.Error("a change of replicas changes the pod template, and so restarts all pods")
	}
	all(k.start)
	all(k.awaitReady)
	harness.Await(t, "three voters have an archive", func() bool {
		out, _ := k.psql("db-1."+nodes, "SELECT count(*) FROM polyreme_nodes WHERE voter AND current_setting('polyreme.archive') <> ''")
		return out == "3\n"
	})
	write("CREATE TABLE t AS SELECT 0 AS n", "")

	release("flags.log-level=WARN,flags.profile=datacenter,image.tag=next")
	all(func(i int) {
		k.stop(i, syscall.SIGTERM)
		if out, err := k.psql(fmt.Sprintf("db-%d.%s", (i+1)%3, nodes), "UPDATE t SET n = n + 1"); err != nil {
			t.Fatalf("while pod %d is replaced: %s", i, out)
		}
		k.start(i)
		k.awaitReady(i)
	})
	write("TABLE t", "3")

	all(func(i int) { k.stop(i, syscall.SIGKILL) })
	all(k.start)
	all(k.awaitReady)
	write("UPDATE t SET n = n + 1 RETURNING n, (SELECT count(*) FROM polyreme_nodes WHERE error IS NULL)", "4|3")

	// All volumes are lost. A new release restores the cluster, encrypted, and with a certificate of the company.
	must(t, nil, "ip", k.pods[0].in(dir+"/polyreme backup status --wait --http-addr 127.0.0.1:8432 --data", dir+"/db-0/node")...)
	all(func(i int) { k.stop(i, syscall.SIGKILL) })
	must(t, nil, "sh", "-c", `cd "$1" && rm -r db-? && install -d -m 777 next master && ./polyreme encryption keygen >master/master.key`, "sh", dir)
	api.define("cert-manager.io", "Certificate")
	api.define("monitoring.coreos.com", "PodMonitor")
	template := release("archive=" + dir + "/next,restore.from=" + dir + "/archive,encryption.secretName=master,serviceAccountName=backups," +
		"tls.issuerRef.name=company,podMonitor.enabled=true,podMonitor.labels.team=data")
	has(t, template, `"serviceAccountName": "backups"`)
	k.ca = api.issueCertificate(dir)
	all(k.start)
	all(k.awaitReady)
	write("UPDATE t SET n = n + 1 RETURNING n", "5")
	for _, metrics := range k.scrape(api, template) {
		has(t, metrics, "\npolyreme_encrypted 1\n")
	}
	if out, err := k.psql("db-2."+nodes, "TABLE t"); err != nil {
		t.Errorf("the certificate does not cover a pod: %s", out)
	}
	has(t, release("restore.from=s3://old,restore.at=2026-03-01 14:05Z"), "--restore-from=s3://old", "--restore-at=2026-03-01 14:05Z")
}
