using OrleansMl.Client;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Silo.Tests.Operations;

namespace OrleansMl.Silo.Tests.Labeling;

public sealed class KilledLabelingTests : IDisposable
{
    private const int Rows = 2_000;
    private readonly string _directory = Directory.CreateTempSubdirectory("oml-test-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_that_is_killed_while_people_label_loses_no_acknowledged_label()
    {
        var (data, file) = (Path.Combine(_directory, "data"), Path.Combine(_directory, "rows.csv"));
        var lines = Enumerable.Range(0, Rows).Select(i => $"{i},text {i}").Prepend("id,text");
        await File.WriteAllLinesAsync(file, lines, Token);

        List<LabelReceipt> receipts = [];
        using (var silo = await SiloProcess.StartAsync(data))
        {
            using var client = Connect(silo);
            await client.Datasets.ImportAsync("rows", [file], cancellationToken: Token);
            await client.Labelings.SaveAsync(
                "ab",
                "{dataset: rows, classes: [a, b], key: [id]}",
                Token
            );

            using var killed = CancellationTokenSource.CreateLinkedTokenSource(Token);
            var enough = new TaskCompletionSource(
                TaskCreationOptions.RunContinuationsAsynchronously
            );
            var labeling = LabelAsync(client, receipts, enough, killed.Token);
            await Task.WhenAny(enough.Task, labeling);
            await silo.KillAsync();
            await killed.CancelAsync();
            await labeling.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        }

        using var restarted = await SiloProcess.StartAsync(data);
        using var again = Connect(restarted);
        await again.ManualLabels.ExportAsync("ab", file, resolved: true, Token);
        var stored = (await File.ReadAllLinesAsync(file, Token)).Skip(1).Take(receipts.Count);
        Assert.InRange(receipts.Count, 20, Rows);
        Assert.Equal(
            receipts.Select((_, row) => $"{Change(row).Label},{row}"),
            stored.Select(line => line.Split(',', 2)[1])
        );
        Assert.Equivalent(
            receipts[3],
            await again.ManualLabels.SetAsync("ab", [Change(3)], "c3", Token)
        );
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static async Task LabelAsync(
        OrleansMlClient client,
        List<LabelReceipt> receipts,
        TaskCompletionSource enough,
        CancellationToken killed
    )
    {
        for (var row = 0; row < Rows; row++)
        {
            receipts.Add(
                await client.ManualLabels.SetAsync("ab", [Change(row)], $"c{row}", killed)
            );
            if (receipts.Count == 20)
                enough.SetResult();
        }
    }

    private static LabelChange Change(int row) =>
        new() { Row = $"{row}", Label = row % 3 == 0 ? "a" : "b" };

    private static OrleansMlClient Connect(SiloProcess silo) =>
        new(new OrleansMlClientOptions { Endpoints = [silo.Url] });
}
