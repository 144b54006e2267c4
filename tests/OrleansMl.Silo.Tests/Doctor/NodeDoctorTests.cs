using Microsoft.Data.Sqlite;
using OrleansMl.Hosting.Operations;
using OrleansMl.Silo.Doctor;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo.Tests.Doctor;

public sealed class NodeDoctorTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-doctor-");

    private string Data => Path.Combine(_folder.FullName, "data");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Only_the_missing_gpu_fails_and_no_data_folder_is_created()
    {
        var checks = await CheckAsync("--slots", "cpu:0,cuda:99");

        var failed = Assert.Single(checks, check => !check.Passed);
        Assert.Equal("slot cuda:99", failed.Name);
        Assert.Contains("'cuda:99' is not available", failed.Detail);
        Assert.True(checks.Single(check => check.Name == "slot cpu:0").ExamplesPerSecond > 0);
        Assert.False(Path.Exists(Data));
    }

    [Fact]
    public async Task A_cuda_serving_device_names_the_package_that_it_needs()
    {
        var checks = await CheckAsync("--Silo:Roles=serve", "--Silo:ServingDevices=cuda:0=2GiB");

        var failed = Assert.Single(checks, check => !check.Passed);
        Assert.Equal("serving cuda:0", failed.Name);
        Assert.Contains("Install the package orleansml-serving-cuda", failed.Detail);
    }

    [Fact]
    public async Task A_newer_schema_an_unusable_store_and_a_missing_worker_fail_and_the_database_is_unchanged()
    {
        var database = Path.Combine(Directory.CreateDirectory(Data).FullName, "oml.db");
        await using (var connection = new SqliteConnection($"Data Source={database};Pooling=false"))
        {
            await connection.OpenAsync(TestContext.Current.CancellationToken);
            await using var command = connection.CreateCommand();
            command.CommandText =
                "PRAGMA journal_mode = WAL; CREATE TABLE oml_migration AS SELECT 9999 AS version";
            await command.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        }
        var before = await File.ReadAllBytesAsync(database, TestContext.Current.CancellationToken);

        var checks = await CheckAsync(
            $"--Storage:Artifacts:Path={database}/artifacts",
            $"--Workers:Path={Data}/worker"
        );

        var failed = checks
            .Where(check => !check.Passed)
            .ToDictionary(check => check.Name, check => check.Detail);
        Assert.Contains("schema version 9999", failed["database"]);
        Assert.Contains("Cannot write", failed["artifact store"]);
        Assert.Contains("Workers:Path", failed["slot cpu:0"]);
        Assert.Equal([database], Directory.GetFileSystemEntries(Data));
        Assert.Equal(
            before,
            await File.ReadAllBytesAsync(database, TestContext.Current.CancellationToken)
        );
    }

    private Task<IReadOnlyList<DoctorCheck>> CheckAsync(params string[] arguments)
    {
        var configuration = SiloConfiguration.Load(
            SiloCommandLine.Parse(["--data", Data, .. arguments]),
            new Dictionary<string, string?>()
        );
        var scratch = _folder.CreateSubdirectory("scratch").FullName;
        return new NodeDoctor(configuration, scratch, TimeProvider.System).CheckAsync(
            TestContext.Current.CancellationToken
        );
    }
}
