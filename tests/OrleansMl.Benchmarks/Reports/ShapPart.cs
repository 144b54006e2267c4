using System.Text.Json;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Compares exact tree SHAP with shap.TreeExplainer, on the same trees, rows and background.</summary>
internal static class ShapPart
{
    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        // The script drives both sides.
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["shap", "lightgbm", "xgboost", "sklearn"],
                cancellationToken
            ) is
            { } problem
        )
            return [BenchRow.Skipped("Tree SHAP", problem)];

        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken
        );
        var rows = (int)Math.Max(50, 1_000 * options.Scale);
        var models = await PythonPeer.RunAsync(
            options,
            "tree_shap.py",
            [silo.Url.ToString(), $"{rows}", $"{options.Rounds}"],
            cancellationToken
        );

        return
        [
            .. models
                .EnumerateObject()
                .SelectMany(model =>
                    new[]
                    {
                        BenchRow.AtMost(
                            $"Tree SHAP, {model.Name}: largest difference from shap",
                            "",
                            model.Value.GetProperty("difference").GetDouble(),
                            1e-5
                        ),
                        BenchRow.Against(
                            $"Tree SHAP, {model.Name}: {rows:N0} rows",
                            "s",
                            model.Value.GetProperty("ours").Deserialize<double[]>()!,
                            model.Value.GetProperty("peer").Deserialize<double[]>()!,
                            largerIsBetter: false
                        ),
                    }
                ),
        ];
    }
}
