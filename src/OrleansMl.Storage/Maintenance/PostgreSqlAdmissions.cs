using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Maintenance;

/// <summary>Holds the lock on a project's row during a quota check. The lock ends with its silo's connection.</summary>
internal sealed class PostgreSqlAdmissions(Database database) : ISharedAdmissions
{
    public Task RunAsync(
        string project,
        Func<long, Task<long>> admit,
        CancellationToken cancellationToken
    ) =>
        database.TransactOnceAsync(
            "check a storage quota",
            async (connection, token) =>
            {
                var total = await connection.ScalarAsync(
                    "INSERT INTO oml_storage_admission (project, bytes) VALUES (@project, 0) ON CONFLICT (project) DO UPDATE SET bytes = oml_storage_admission.bytes RETURNING bytes",
                    token,
                    ("project", project)
                );

                var next = await admit((long)total!);
                return await connection.RunAsync(
                    "UPDATE oml_storage_admission SET bytes = @bytes WHERE project = @project",
                    token,
                    ("project", project),
                    ("bytes", next)
                );
            },
            cancellationToken
        );
}
