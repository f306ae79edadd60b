// Connects by OAUTHBEARER with libpq 18: oauth CONNINFO TOKEN. It prints what the server has asked for, and then the role or the error.
#include <libpq-fe.h>
#include <stdio.h>

static char *token;

static int give_token(PGauthData type, PGconn *conn, void *data) {
    if (type != PQAUTHDATA_OAUTH_BEARER_TOKEN) {
        return 0;
    }
    PGoauthBearerRequest *request = data;
    printf("asked for %s by %s\n", request->scope ? request->scope : "no scope", request->openid_configuration);
    request->token = token;
    return 1;
}

int main(int argc, char **argv) {
    token = argv[2];
    PQsetAuthDataHook(give_token);
    PGconn *conn = PQconnectdb(argv[1]);
    if (PQstatus(conn) == CONNECTION_OK) {
        printf("in as %s\n", PQgetvalue(PQexec(conn, "SELECT current_user"), 0, 0));
    } else {
        printf("%s", PQerrorMessage(conn));
    }
    PQfinish(conn);
    return 0;
}
