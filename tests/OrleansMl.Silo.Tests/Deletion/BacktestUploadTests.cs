using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Deletion;

public sealed class BacktestUploadTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_sweep_purges_only_the_old_uploads_that_no_backtest_came_for()
    {
        await using var silo = await InProcessSilo.StartAsync(
            ["--OrleansMl:Deletion:SweepSeconds=86400"],
            Token,
            []
        );
        using var client = new OrleansMlClient(silo.Http.ToString());
        var abandoned = BacktestUploads.NewName("late");
        var recent = BacktestUploads.NewName("late");
        var path = Path.Combine(
            Directory.CreateTempSubdirectory("oml-upload-").FullName,
            "rows.csv"
        );
        await File.WriteAllTextAsync(path, "x,y\n1,2\n3,4\n", Token);
        foreach (var name in new[] { abandoned, recent, "late-backtest-rows" })
            await client.Datasets.ImportAsync(name, [path], cancellationToken: Token);
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);

        var catalog = silo.Services.GetRequiredService<ICatalog>();
        foreach (var row in await catalog.ListAsync(new(CatalogKinds.Dataset, []), Token))
        {
            if (row.Key == recent)
                continue;
            await catalog.RemoveAsync(row.Kind, row.Key, Token);
            await catalog.UpsertAsync(row with { CreatedAt = row.CreatedAt.AddHours(-2) }, Token);
        }
        var swept = await silo.Services.GetRequiredService<IDeletions>().SweepAsync(Token);

        Assert.Contains(new(DeletionKinds.Dataset, abandoned), swept.Purged);
        Assert.Equal(
            [recent, "late-backtest-rows"],
            await client
                .Datasets.ListAsync(cancellationToken: Token)
                .Select(each => each.Name)
                .Order(StringComparer.Ordinal)
                .ToListAsync(Token)
        );
    }
}
