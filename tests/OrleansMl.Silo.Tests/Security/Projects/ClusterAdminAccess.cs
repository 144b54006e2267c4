namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The rows of the <see cref="AccessTable"/> that only a cluster administrator may use.</summary>
internal static class ClusterAdminAccess
{
    public const string Text = """
        admin | cluster
        POST /api/v1/projects
        PUT /api/v1/projects/{project}/quotas => /api/v1/projects/%/quotas
        DELETE /api/v1/projects/{project} => /api/v1/projects/%
        PUT /api/v1/keys/{id}/limits
        POST /api/v1/cluster-tokens/key/rotate
        POST /api/v1/storage/gc
        POST /api/v1/storage/compact
        POST /api/v1/storage/verify
        POST /api/v1/upgrade/finish

        admin | any | all models
        GET /api/v1/audit
        GET /api/v1/erasures
        GET /api/v1/keys
        GET /api/v1/keys/{id}/usage
        POST /api/v1/keys/{id}/rotate
        DELETE /api/v1/keys/{id}
        """;
}
