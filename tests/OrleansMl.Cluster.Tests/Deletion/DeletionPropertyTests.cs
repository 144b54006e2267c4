using Npgsql;
using OrleansMl.Client;
using OrleansMl.Client.Models;
using OrleansMl.Cluster.Tests.Operations;

namespace OrleansMl.Cluster.Tests.Deletion;

/// <summary>Three users work at once, each call on a random silo. <c>OML_SEED</c> selects another sequence.</summary>
public sealed class DeletionPropertyTests(ClusterFixture cluster, ITestOutputHelper output)
    : IDisposable
{
    private const int Rounds = 40;

    // A model and a dataset keep their version counters, and the lineage keeps stubs.
    private const string Leftovers = """
        SELECT 'reference ' || owner FROM oml_artifact_reference WHERE owner LIKE '%random-%'
        UNION ALL SELECT kind || ' ' || key FROM oml_catalogue WHERE key || summary LIKE '%random-%' AND summary NOT LIKE '%"hash":""%'
        UNION ALL SELECT GrainTypeString || ' ' || GrainIdExtensionString FROM OrleansStorage
            WHERE GrainIdExtensionString LIKE '%random-%' AND GrainTypeString NOT IN ('model', 'dataset')
        UNION ALL SELECT 'metric ' || run FROM oml_metric_point WHERE run LIKE 'random-%'
        UNION ALL SELECT 'tracked ' || value FROM oml_run_value WHERE value LIKE '%random-%'
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-deletion-");
    private readonly List<OrleansMlClient> _silos =
    [
        .. Enumerable
            .Range(1, 3)
            .Select(silo => new OrleansMlClient($"{cluster.Script.Url($"silo-{silo}")}")),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nothing_reachable_is_lost_and_nothing_unreachable_remains()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("OML_SEED") ?? "1");
        var (tables, models) = (WriteTables(), await WriteModelsAsync());
        var users = Enumerable
            .Range(0, 3)
            .Select(user => new RandomUser(
                $"random-{user}",
                new Random((3 * seed) + user),
                _silos,
                tables,
                models
            ))
            .ToList();
        HashSet<string> files = [];

        for (var round = 0; round < Rounds; round++)
        {
            var steps = await Task.WhenAll(
                users.Select(user => round == 5 ? user.TrainAsync() : user.StepAsync())
            );
            output.WriteLine($"{round}: {string.Join(" | ", steps)}");

            await Task.WhenAll(users.Select(user => user.CheckAsync()));
            await CheckFilesAsync(users.SelectMany(user => user.Versions).ToList());
            files.UnionWith(
                await QueryAsync(
                    "SELECT artifact FROM oml_artifact_reference WHERE owner LIKE '%random-%'"
                )
            );
        }

        await Task.WhenAll(users.Select(user => user.PurgeAllAsync()));
        await _silos[0].Storage.CollectGarbageAsync(Token);

        Assert.Empty(await QueryAsync(Leftovers));
        Assert.Empty(
            files.Intersect(
                await QueryAsync(
                    "SELECT artifact FROM oml_artifact EXCEPT SELECT artifact FROM oml_artifact_reference"
                )
            )
        );
    }

    public void Dispose()
    {
        _silos.ForEach(silo => silo.Dispose());
        _folder.Delete(recursive: true);
    }

    /// <summary>A file must be stored and referenced exactly as long as a version that is not purged has it.</summary>
    private async Task CheckFilesAsync(List<ExpectedVersion> versions)
    {
        var kept = await QueryAsync(
            "SELECT artifact FROM oml_artifact INTERSECT SELECT artifact FROM oml_artifact_reference"
        );
        Assert.Equal(
            FilesOf(versions.Where(version => !version.IsPurged)),
            FilesOf(versions).Intersect(kept)
        );

        static IEnumerable<string> FilesOf(IEnumerable<ExpectedVersion> some) =>
            some.SelectMany(version => version.Files).Select(file => file.Hex).Distinct().Order();
    }

    private string[] WriteTables() =>
        [
            .. Enumerable
                .Range(0, Rounds)
                .Select(table =>
                {
                    var path = Path.Combine(_folder.FullName, $"{table}.csv");
                    File.WriteAllLines(
                        path,
                        Enumerable
                            .Range(0, 100)
                            .Select(row =>
                                $"{row}.{table}1,{row % 7}.5,{(row < 50 ? "lower" : "upper")}"
                            )
                            .Prepend("x,y,side")
                    );
                    return path;
                }),
        ];

    private async Task<string[]> WriteModelsAsync()
    {
        const byte DocStringTag = 0x32;
        var paths = Enumerable
            .Range(0, 5)
            .Select(model => Path.Combine(_folder.FullName, $"{model}.onnx"))
            .ToArray();
        foreach (var (index, path) in paths.Index())
        {
            await cluster.Client.Models.DownloadAsync(
                ClusterFixture.Model,
                $"{cluster.UndisturbedVersion}",
                ModelFile.Onnx,
                path,
                Token
            );
            await File.AppendAllBytesAsync(path, [DocStringTag, 1, (byte)('a' + index)], Token);
        }

        return paths;
    }

    private async Task<List<string>> QueryAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(cluster.Script.ConnectionString());
        await using var command = source.CreateCommand(sql);
        await using var rows = await command.ExecuteReaderAsync(Token);
        List<string> values = [];
        while (await rows.ReadAsync(Token))
            values.Add(rows.GetString(0));

        return values;
    }
}
