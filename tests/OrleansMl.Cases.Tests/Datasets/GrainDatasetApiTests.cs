using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Cases.Tests.Datasets;

public sealed class GrainDatasetApiTests(CasesSilo silo) : IAsyncLifetime
{
    private readonly OrleansMlClient _http = new(silo.Address.ToString());
    private readonly IHost _app = new HostBuilder()
        .UseOrleansClient(client => client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml"))
        .Build();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IGrainFactory Grains => _app.Services.GetRequiredService<IGrainFactory>();

    [Fact]
    public async Task An_export_of_several_messages_equals_the_HTTP_download_after_abandoned_ones()
    {
        await ImportAsync(
            "grain-export",
            Enumerable.Range(0, 5_000).Select(i => new { text = $"x{i, 1000}" })
        );
        var grain = Grains.GetGrain<IDatasetExportGrain>("grain-export");
        for (var abandoned = 0; abandoned < 5; abandoned++)
            await grain
                .ExportAsync(1, new() { Format = DatasetExportFormat.Csv }, Cancel)
                .FirstAsync(Cancel);

        foreach (var format in Enum.GetValues<DatasetExportFormat>())
        {
            var options = new DatasetExportOptions { Format = format, SplitColumn = "split" };
            var path = silo.Scratch($"grain-export.{format}");
            await _http.Datasets.ExportAsync("grain-export", 1, path, options, Cancel);

            var chunks = await grain
                .ExportAsync(version: null, options, Cancel)
                .ToListAsync(Cancel);

            Assert.Equal(
                await File.ReadAllBytesAsync(path, Cancel),
                chunks.SelectMany(chunk => chunk).ToArray()
            );
        }
        await Assert.ThrowsAsync<NotFoundException>(async () =>
            await grain.ExportAsync(2, new(), Cancel).FirstAsync(Cancel)
        );
    }

    [Fact]
    public async Task Inferred_expectations_flag_a_bad_import_and_a_version_can_be_unblocked()
    {
        await ImportAsync(
            "grain-rules",
            Enumerable.Range(0, 300).Select(i => new { size = i % 50 })
        );
        var validation = Grains.GetGrain<IDatasetValidationGrain>("grain-rules");
        var dataset = Grains.GetGrain<IDatasetGrain>("grain-rules");

        var rules = await validation.InferExpectationsAsync(version: null, Cancel);
        await validation.SetExpectationsAsync(rules, Cancel);
        var bad = await ImportAsync(
            "grain-rules",
            Enumerable.Range(0, 300).Select(i => new { size = -9_000 - i })
        );

        Assert.Equal(await _http.Datasets.DescribeAsync("grain-rules", 1, Cancel), rules);
        Assert.NotEmpty(bad.Anomalies);
        await validation.UnblockAsync(2, "expected", Cancel);
        Assert.Equal(2, (await dataset.GetVersionAsync(version: null, Cancel))!.Id.Version);
        await validation.BlockAsync(2, "wrong unit", Cancel);
        Assert.Equal(1, (await dataset.GetVersionAsync(version: null, Cancel))!.Id.Version);
    }

    [Fact]
    public async Task The_catalog_is_paged_and_has_summaries()
    {
        foreach (var name in (string[])["grain-list-a", "grain-list-b"])
            await ImportAsync(name, Enumerable.Range(0, 20).Select(i => new { i }));
        var catalog = Grains.GetGrain<ICatalogGrain>(ICatalogGrain.Key);
        var request = new CatalogRequest
        {
            Kind = CatalogKind.Datasets,
            Prefix = "grain-list-",
            Limit = 1,
        };

        var first = await catalog.ListAsync(request, Cancel);
        var last = await catalog.ListAsync(request with { Offset = first.Next!.Value }, Cancel);

        Assert.Equal(
            ["grain-list-b", "grain-list-a"],
            first.Items.Concat(last.Items).Select(item => item.Key)
        );
        Assert.Null(last.Next);
        Assert.Equal(
            "grain-list-a",
            last.Items[0].Summary.Deserialize<DatasetSummary>(ContractsJson.Options)!.Name
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            catalog.ListAsync(request with { Status = "running" }, Cancel)
        );
    }

    public async ValueTask InitializeAsync() => await _app.StartAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(CancellationToken.None);
        _app.Dispose();
        _http.Dispose();
    }

    private Task<DatasetManifest> ImportAsync<T>(string name, IEnumerable<T> rows) =>
        Grains.GetGrain<IDatasetImportGrain>(name).ImportRowsAsync(rows, cancellationToken: Cancel);
}
