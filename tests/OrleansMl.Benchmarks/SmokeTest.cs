using System.Text.Json;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks;

/// <summary>
/// A run at the smallest scale, which only checks that the benchmarks work. Starting processes would be most of its cost, so the
/// benchmarks share their silos and their PostgreSQL server, and their children run in this process. Its results mean nothing.
/// </summary>
internal sealed class SmokeTest : IAsyncDisposable
{
    private readonly Dictionary<string, Func<string[], int>> _children;
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("oml-bench-data-");
    private readonly Dictionary<string, BenchSilo> _silos = [];
    private BenchDatabase? _postgres;

    public SmokeTest(Dictionary<string, Func<string[], int>> children)
    {
        _children = children;
        Current = this;
    }

    /// <summary>The smoke test in progress; null during a real measurement.</summary>
    public static SmokeTest? Current { get; private set; }

    /// <summary>Returns options with one round, and with generated data unless <c>--data</c> was given.</summary>
    public BenchOptions Adapt(BenchOptions options)
    {
        if (options.Data != BenchOptions.DefaultData)
            return options with { Rounds = 1 };

        SampleData.Write(_data.FullName);
        return options with { Rounds = 1, Data = _data.FullName };
    }

    /// <summary>Returns a silo with all roles that has these arguments, and starts it if there is none.</summary>
    public async Task<BenchSilo> GetSiloAsync(
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        // The settings that single benchmarks need, and that disturb no other.
        string[] shared =
        [
            "--slots",
            "cpu:0,cpu:1",
            "--Telemetry:Prometheus",
            "true",
            "--OrleansMl:History:Enabled=true",
            .. BenchCluster.Arguments,
            .. await FlowsBench.GetSiloArgumentsAsync(),
        ];
        var own = arguments.All(shared.Contains) ? [] : arguments;

        var key = string.Join('\n', own);
        if (!_silos.TryGetValue(key, out var silo))
            _silos[key] = silo = await BenchSilo.StartInAsync(
                keptFolder: null,
                BenchSilo.AllRoles,
                [.. shared, .. own],
                cancellationToken
            );
        silo.IsShared = true;
        return silo;
    }

    /// <summary>Returns the PostgreSQL server, and starts it if there is none.</summary>
    public async Task<BenchDatabase> GetPostgresAsync(CancellationToken cancellationToken)
    {
        _postgres ??= await BenchDatabase.StartCountingAsync(cancellationToken);
        _postgres.IsShared = true;
        return _postgres;
    }

    /// <summary>Runs a child in this process, and returns the JSON on the last line of its output.</summary>
    /// <exception cref="InvalidOperationException">The child failed.</exception>
    public JsonElement RunChild(string[] arguments)
    {
        var console = Console.Out;
        using var output = new StringWriter();
        Console.SetOut(output);
        try
        {
            if (_children[arguments[0]](arguments[1..]) is not 0 and var code)
                throw new InvalidOperationException($"{arguments[0]} ended with {code}: {output}");
        }
        finally
        {
            Console.SetOut(console);
        }

        return JsonElement.Parse(output.ToString().TrimEnd().Split('\n')[^1]);
    }

    public async ValueTask DisposeAsync()
    {
        Current = null;
        foreach (var silo in _silos.Values)
        {
            silo.IsShared = false;
            await silo.DisposeAsync();
        }

        if (_postgres is not null)
        {
            _postgres.IsShared = false;
            await _postgres.DisposeAsync();
        }

        _data.Delete(recursive: true);
    }
}
