using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Cases.Tests.Applications;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Cases.Tests.Hosts;

/// <summary>Two processes on PostgreSQL are replaced one by one, twice, while a load balancer sends orders and deliveries to those that are ready.</summary>
public sealed class RollingDeploymentTests(PostgresServer postgres, ITestOutputHelper output)
    : IAsyncDisposable
{
    private const int OrdersPerStep = 100;

    // A delivery follows this many orders later, so some outlive the silo and the release that predicted them.
    private const int Lag = 60;

    private readonly List<HostApp> _started = [];
    private readonly ConcurrentDictionary<HostApp, int> _ready = [];
    private readonly Queue<(int Id, string Prediction, int Release)> _open = [];
    private readonly Dictionary<int, (bool Label, int Release)> _counted = [];
    private readonly List<string> _failures = [];
    private readonly Random _random = new(1);
    private string _database = "";
    private int _next = 10_000;
    private int _calls;
    private int _mismatched;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_renamed_property_an_added_one_and_another_label_fail_no_call_and_mislabel_no_row()
    {
        _database = await postgres.CreateDatabaseAsync();
        await Task.WhenAll(StartAsync(release: 1), StartAsync(release: 1));
        await OrderDuringAsync(Task.CompletedTask);

        await DeployAsync(release: 2);
        await CheckRowsAsync("Late", release => release < 3);

        await DeployAsync(release: 3);
        await CheckRowsAsync("VeryLate", release => release == 3);

        var status = await _ready.Keys.First().Client.Models.GetRetrainingAsync("late", Token);
        output.WriteLine(
            $"{_calls} calls, {_mismatched} reports of the other label. {status.Summary}"
        );
        Assert.True(_mismatched > 0);
        Assert.Equal(_mismatched, status.MismatchedOutcomes);
        Assert.Equal(_mismatched, status.UnknownOutcomes);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var app in _started)
            await app.DisposeAsync();
    }

    private async Task StartAsync(int release)
    {
        var app = new HostApp("en-US", "UTC", _database, release);
        _started.Add(app);
        Assert.True(await app.TryStartAsync(), app.Log);
        app.Http.Timeout = TimeSpan.FromMinutes(5);
        var error = await Record.ExceptionAsync(() => app.Http.GetStringAsync("/ready", Token));
        Assert.True(error is null, $"{error?.Message}\n{app.Log}");
        _ready[app] = release;
    }

    private async Task DeployAsync(int release)
    {
        foreach (var old in _ready.Keys.ToList())
        {
            _ready.TryRemove(old, out _);
            await OrderDuringAsync(old.StopAsync());
            await OrderDuringAsync(StartAsync(release));
        }
    }

    /// <summary>Sends traffic until a step has ended, and some more.</summary>
    private async Task OrderDuringAsync(Task step)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(25));
        for (var left = OrdersPerStep; left > 0; left -= step.IsCompleted ? 1 : 0)
        {
            await pace.WaitForNextTickAsync(Token);
            var id = _next++;
            if (await CallAsync($"/orders/{id}") is ({ } prediction, var release))
                _open.Enqueue((id, prediction, release));
            if (_open.Count > Lag)
                await DeliverAsync();
        }

        await step;
        Assert.True(
            _failures.Count == 0,
            string.Join('\n', _failures.Concat(_started.Select(app => app.Log)))
        );
    }

    private async Task DeliverAsync()
    {
        var (id, prediction, predictedBy) = _open.Dequeue();
        var (result, release) = await CallAsync(
            $"/orders/{id}/delivery{(id % 2 == 0 ? "" : $"?prediction={Uri.EscapeDataString(prediction)}")}"
        );
        var hasSameLabel = (release == 3) == (predictedBy == 3);
        if (result is null)
            return;

        var report = JsonSerializer.Deserialize<Report>(result, JsonSerializerOptions.Web)!;

        // The request by which an old silo learns of the new champion is stored for that version too, so its key has a case for each label.
        var mayCount = hasSameLabel || (release == 3 && id % 2 == 0);
        if (report.IsCounted ? !mayCount : hasSameLabel)
            _failures.Add(
                $"Release {release} got {result} for order {id} of release {predictedBy}."
            );

        if (report.IsCounted)
            _counted[id] = (report.Label, release);
        else
            _mismatched++;
    }

    private async Task<(string? Body, int Release)> CallAsync(string path)
    {
        var ready = _ready.ToArray();
        var (app, release) = ready[_random.Next(ready.Length)];
        using var response = await app.Http.PostAsync(path, content: null, Token);
        _calls++;
        if (response.IsSuccessStatusCode)
            return (await response.Content.ReadAsStringAsync(Token), release);

        _failures.Add($"{path} on release {release}: {response.StatusCode}");
        return (null, release);
    }

    private async Task CheckRowsAsync(string label, Func<int, bool> hasLabel)
    {
        while (_open.Count > 0)
            await DeliverAsync();

        var app = _ready.Keys.First();
        using var cycle = await app.Http.PostAsync("/retrain", content: null, Token);
        Assert.True(cycle.IsSuccessStatusCode, app.Log);
        var status = await app.Client.Models.GetRetrainingAsync("late", Token);
        var outcomes = (await ExportedRows.ReadAsync(app.Client, status.Dataset)).FindAll(row =>
            row["prediction_id"] != ""
        );
        output.WriteLine(
            $"{label}: {outcomes.Count} outcomes, {outcomes.Count(row => row["Kg"] == "")} without Kg. {status.Summary}"
        );

        Assert.Empty(_failures);
        Assert.Equal(0, status.HeldRows);
        Assert.DoesNotContain(outcomes, row => row["Km"] == "");
        Assert.Equal(
            _counted
                .Where(each => hasLabel(each.Value.Release))
                .Select(each => (each.Key, each.Value.Label))
                .Order(),
            outcomes
                .Select(row =>
                    (int.Parse(row["Id"], CultureInfo.InvariantCulture), bool.Parse(row[label]))
                )
                .Order()
        );
    }

    private sealed record Report(bool Label, bool IsCounted);
}
