using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Cases.Tests.Datasets;

/// <summary>Imports by an Orleans client.</summary>
public sealed class GrainImportTests(CasesSilo silo) : IAsyncLifetime
{
    private readonly IHost _app = new HostBuilder()
        .UseOrleansClient(client => client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml"))
        .Build();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_file_of_several_chunks_gives_the_same_version_and_notes_as_over_HTTP()
    {
        var path = silo.Scratch("chunked.csv");
        var padding = new string('ä', 500);
        await File.WriteAllLinesAsync(
            path,
            [
                "zip;amount;comment",
                .. Enumerable
                    .Range(0, 4_500)
                    .Select(i => $"{i:00000};{(i % 9 == 0 ? "NA" : $"{i},5")};{padding}"),
            ],
            Cancel
        );
        var options = new DatasetImportOptions
        {
            Splits = new() { Seed = 7, Test = 0.3 },
        };
        using var http = new OrleansMlClient(silo.Address.ToString());

        var expected = await http.Datasets.ImportAsync(
            "chunked-http",
            [path],
            options,
            cancellationToken: Cancel
        );
        var actual = await Dataset("chunked-grain").ImportFilesAsync([path], options, Cancel);

        Assert.True(new FileInfo(path).Length > 2 * IDatasetImportGrain.MaxChunkBytes);
        Assert.NotEmpty(actual.Reading);
        Assert.Equal(
            Json(expected),
            Json(actual with { Id = expected.Id, CreatedAt = expected.CreatedAt })
        );
    }

    [Fact]
    public async Task Rows_keep_their_types_and_a_repeated_append_adds_them_once()
    {
        var dataset = Dataset("typed-rows");
        var append = new DatasetImportOptions { Append = true, CommandId = "monday" };

        var first = await dataset.ImportRowsAsync(Orders(0), cancellationToken: Cancel);
        var appended = await dataset.ImportRowsAsync(Orders(30), append, Cancel);
        var repeated = await dataset.ImportRowsAsync(Orders(30), append, Cancel);

        Assert.Equal(
            "Zip:Text Price:Number Count:Integer Paid:Boolean At:Date Day:Text",
            string.Join(' ', first.Schema.Select(column => $"{column.Name}:{column.Kind}"))
        );
        Assert.Equal(("typed-rows@2", 60), (appended.Id.ToString(), appended.Rows));
        Assert.Equal(appended.Id, repeated.Id);
        await Assert.ThrowsAsync<ConflictException>(() =>
            dataset.ImportRowsAsync(Orders(60), append, Cancel)
        );
        var mismatch = await Assert.ThrowsAsync<InvalidInputException>(() =>
            dataset.ImportRowsAsync([new { Other = 1 }], new() { Append = true }, Cancel)
        );
        Assert.Contains("have an extra column 'Other'", mismatch.Message, StringComparison.Ordinal);

        static IEnumerable<Order> Orders(int from) =>
            Enumerable
                .Range(from, 30)
                .Select(i => new Order(
                    $"{i:00000}",
                    i % 10 == 0 ? double.NaN : i * 1.001,
                    i % 7 == 0 ? null : i,
                    i % 2 == 0,
                    new DateTime(2026, 1, 1, 8, 30, 0, DateTimeKind.Utc).AddDays(i),
                    (DayOfWeek)(i % 7)
                ));
    }

    [Fact]
    public async Task Only_the_datasets_own_chunks_and_imports_are_accessible()
    {
        var (owner, other) = (Dataset("chunk-owner"), Dataset("chunk-other"));
        var imported = await owner.UploadAsync(Encoding.UTF8.GetBytes("a,b\n1,2\n3,4\n"), Cancel);
        var status = await ImportAsync(owner, imported);
        var chunk = await owner.UploadAsync(Encoding.UTF8.GetBytes("a,b\n9,9\n"), Cancel);

        foreach (
            var foreign in new[]
            {
                chunk,
                status.Manifest!.Shards[0].Artifact,
                ArtifactId.Of([1]),
                default,
            }
        )
        {
            var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
                SubmitAsync(other, foreign)
            );
            Assert.Contains(
                "was not uploaded for dataset 'chunk-other'",
                error.Message,
                StringComparison.Ordinal
            );
        }
        await Assert.ThrowsAsync<NotFoundException>(() =>
            other.WaitAsync(status.TaskId, 0, Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            other.UploadAsync(new byte[IDatasetImportGrain.MaxChunkBytes + 1], Cancel)
        );
    }

    [Fact]
    public async Task A_submission_that_is_repeated_after_its_chunks_were_deleted_returns_the_same_version()
    {
        var dataset = Dataset("resubmitted");
        var chunk = await dataset.UploadAsync(Encoding.UTF8.GetBytes("a,b\n5,6\n7,8\n"), Cancel);
        var first = await ImportAsync(dataset, chunk);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (await IsStoredAsync())
            await timer.WaitForNextTickAsync(Cancel);

        var repeated = await SubmitAsync(dataset, chunk);

        Assert.Equal((first.TaskId, first.Manifest!.Id), (repeated.TaskId, repeated.Manifest!.Id));

        async Task<bool> IsStoredAsync()
        {
            using var response = await silo.Http.GetAsync(
                new Uri($"api/v1/artifacts/{chunk}", UriKind.Relative),
                Cancel
            );
            return response.StatusCode is not HttpStatusCode.NotFound;
        }
    }

    [Fact]
    public async Task A_query_is_imported_and_synced_through_a_connection()
    {
        var dataset = _app
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IDatasetSourceGrain>("queried");
        var source = new DatasetSource
        {
            Connection = Assert.Single(await dataset.ListConnectionsAsync(Cancel)).Name,
            Query = "SELECT generate_series(1, 30) AS id",
            Cursor = "id",
            Key = ["id"],
        };

        // PostgreSQL may run as another user, who cannot enter the silo's folder.
        var folder = Path.Combine(Path.GetTempPath(), $"oml-source-{Guid.NewGuid():N}");
        var server = await TestScript.RunAsync(
            "postgres",
            "start",
            $"{folder}/data",
            $"{FindFreePort()}"
        );
        try
        {
            await File.WriteAllTextAsync(silo.Scratch("connection-string"), server, Cancel);
            var imported = await dataset.ImportAsync(source, cancellationToken: Cancel);
            var unchanged = await dataset.SyncAsync(cancellationToken: Cancel);
            var full = await dataset.SyncAsync(new() { Full = true }, Cancel);

            Assert.Equal("id up to 30", imported.Sync?.Description);
            Assert.Equal((imported.Id, 0L), (unchanged.Manifest.Id, unchanged.NewRows));
            Assert.Equal((2, 30L), (full.Manifest.Id.Version, full.NewRows));
        }
        finally
        {
            await TestScript.RunAsync("postgres", "stop", $"{folder}/data");
            Directory.Delete(folder, recursive: true);
        }

        static int FindFreePort()
        {
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            return ((IPEndPoint)listener.LocalEndpoint).Port;
        }
    }

    public async ValueTask InitializeAsync() => await _app.StartAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(Cancel);
        _app.Dispose();
    }

    private IDatasetImportGrain Dataset(string name) =>
        _app.Services.GetRequiredService<IGrainFactory>().GetGrain<IDatasetImportGrain>(name);

    private static Task<DatasetImportStatus> SubmitAsync(
        IDatasetImportGrain dataset,
        ArtifactId chunk
    ) =>
        dataset.SubmitAsync(
            [new() { Name = "a.csv", Chunks = [chunk] }],
            new() { CommandId = "a" },
            Cancel
        );

    private static async Task<DatasetImportStatus> ImportAsync(
        IDatasetImportGrain dataset,
        ArtifactId chunk
    )
    {
        var status = await SubmitAsync(dataset, chunk);
        while (status.Manifest is null)
            status = await dataset.WaitAsync(status.TaskId, status.Revision, Cancel);

        return status;
    }

    private static string Json(DatasetManifest manifest) =>
        JsonSerializer.Serialize(manifest, ContractsJson.Options);

    private sealed record Order(
        string Zip,
        double Price,
        int? Count,
        bool Paid,
        DateTime At,
        DayOfWeek Day
    );
}
