using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Backtests;

namespace OrleansMl.Client.Typed;

/// <summary>Backtests models with your own classes.</summary>
[RequiresDynamicCode("Reads row types by reflection.")]
[RequiresUnreferencedCode("Reads row types by reflection.")]
public static class BacktestExtensions
{
    /// <summary>
    /// Replays past rows through the model that <c>AddModel</c> would register with these options, and compares its predictions with a
    /// constant, with never updating and with retraining. It changes no model, and the cluster deletes the rows afterwards.
    /// </summary>
    /// <param name="ml">The context.</param>
    /// <param name="rows">A collection or an Entity Framework query, which is enumerated once. A label that is still unknown is null.</param>
    /// <param name="label">The property to predict, which is never an input.</param>
    /// <param name="model">The model's name, which decides the project. The model need not exist.</param>
    /// <param name="options">The options of <c>AddModel</c>. <c>Training.Time</c> is needed if the class has several dates.</param>
    /// <param name="replay">The start, the periods, and the delay of the labels.</param>
    /// <param name="cancellationToken">Cancels the backtest.</param>
    /// <exception cref="InvalidInputException">The name, the label or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the options, or the backtest failed.</exception>
    /// <example>
    /// <code>
    /// var result = await ml.BacktestAsync(db.Orders, order => order.Late, "late-orders", options, new() { Delay = TimeSpan.FromDays(3) });
    /// Console.WriteLine(result.Verdict);
    /// </code>
    /// </example>
    public static async Task<BacktestResult> BacktestAsync<TRow, TLabel>(
        this OrleansMlContext ml,
        IEnumerable<TRow> rows,
        Expression<Func<TRow, TLabel>> label,
        string model,
        ModelOptions<TRow, TLabel>? options = null,
        BacktestOptions? replay = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(ml);
        ArgumentNullException.ThrowIfNull(rows);
        options ??= new();
        var training = options.Training with { OtherLabels = ml.Labels };
        var definition = new ModelDefinition<TRow, TLabel>(
            model,
            label,
            options with
            {
                Training = training,
            }
        );
        ml.Cluster.RequireStarted();
        return await new ModelBacktest<TRow, TLabel>(ml.Cluster, definition, replay ?? new())
            .RunAsync(rows as IAsyncEnumerable<TRow> ?? rows.ToAsyncEnumerable(), cancellationToken)
            .WithOptionNamesAsync(model, definition.Training.Yaml);
    }
}
