namespace OrleansMl.Benchmarks.Auto;

/// <summary>Runs AutoGluon's default preset on all cores.</summary>
internal sealed class AutoGluon(string python)
{
    /// <summary>A fit that used less of its budget than this trained all its models in full, so a larger budget would repeat it.</summary>
    private const double Unhurried = 0.7;

    private static readonly Dictionary<string, string> NoVariables = [];
    private readonly Dictionary<AutoTable, AutoResult> _complete = [];

    /// <summary>Returns the peer, or null if this Python lacks it.</summary>
    public static async Task<AutoGluon?> FindAsync(
        string python,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await Measurement.RunAsync(
                python,
                ["-c", "import autogluon.tabular; print({})"],
                NoVariables,
                cancellationToken
            );
            return new AutoGluon(python);
        }
        catch (Exception e)
            when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Fits and scores one table. Budgets must not fall from call to call.</summary>
    public async Task<AutoResult> RunAsync(
        AutoTable table,
        int budget,
        CancellationToken cancellationToken
    )
    {
        if (_complete.TryGetValue(table, out var known))
            return known;

        var script = Path.Combine(AppContext.BaseDirectory, "peers", "autogluon_fit.py");
        var json = await Measurement.RunAsync(
            python,
            [script, table.Stem, table.Target, table.Kind, $"{budget}"],
            NoVariables,
            cancellationToken
        );
        var result = new AutoResult(
            json.GetProperty("score").GetDouble(),
            json.GetProperty("seconds").GetDouble(),
            json.GetProperty("latency").GetDouble()
        );
        if (result.Seconds < Unhurried * budget)
            _complete[table] = result;
        return result;
    }
}
