using System.Diagnostics;
using System.Text.RegularExpressions;
using Npgsql;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>Runs the database commands of docs/operations/backup-and-restore.md with the silo's connection string.</summary>
public sealed partial class DocumentedBackupTests(PostgresServer server)
{
    [Fact]
    public async Task A_database_is_dumped_and_restored_as_the_page_says()
    {
        var cancel = TestContext.Current.CancellationToken;
        var connection = await server.CreateDatabaseAsync();
        await ExecuteAsync(connection, "CREATE TABLE kept AS SELECT 42 AS value");
        var page = await File.ReadAllTextAsync(
            Path.Combine(TestScript.Root, "docs", "operations", "backup-and-restore.md"),
            cancel
        );
        var folder = Directory.CreateTempSubdirectory("oml-dump-").FullName;
        try
        {
            Directory.CreateSymbolicLink(
                Path.Combine(folder, "scripts"),
                Path.Combine(TestScript.Root, "scripts")
            );
            using var shell = Process.Start(
                new ProcessStartInfo("bash", ["-ec", Commands().Match(page).Groups["all"].Value])
                {
                    WorkingDirectory = folder,
                    UseShellExecute = false,
                    RedirectStandardError = true,
                    Environment = { ["DATABASE"] = connection },
                }
            )!;
            var error = await shell.StandardError.ReadToEndAsync(cancel);
            await shell.WaitForExitAsync(cancel);
            Assert.True(shell.ExitCode == 0, error);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        var restored = new NpgsqlConnectionStringBuilder(connection) { Database = "oml_restored" };
        Assert.Equal(42, await ExecuteAsync(restored.ConnectionString, "SELECT value FROM kept"));
    }

    private static async Task<object?> ExecuteAsync(string connection, string sql)
    {
        await using var source = NpgsqlDataSource.Create(connection);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync(TestContext.Current.CancellationToken);
    }

    [GeneratedRegex(
        "```bash\n(?<all>scripts/with-database .*?)```",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Commands();
}
