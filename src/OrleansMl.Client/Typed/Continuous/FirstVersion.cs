using Microsoft.Extensions.Logging;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Creates the first version of a registered model: from its rows, or from its rule until there are enough.</summary>
internal sealed partial class FirstVersion<TRow, TLabel>(
    OrleansMlContext ml,
    ModelDefinition<TRow, TLabel> definition
)
{
    // Training may reject fewer labels, and continuous training would wait for more anyway.
    private const int MinLabels = 100;

    private IClusterCalls Cluster => ml.Cluster;

    /// <summary>Returns the version that the model's requests get; null if there is no such model.</summary>
    public async Task<ModelVersionSnapshot?> FindServedAsync(CancellationToken cancellationToken) =>
        await Cluster.FindModelAsync(definition.Name, cancellationToken) is { } model
            ? await Cluster.FindVersionAsync(
                model.Name,
                model.Aliases.GetValueOrDefault("champion", model.LatestVersion),
                cancellationToken
            )
            : null;

    /// <summary>Makes the rule the champion, unless it was registered for this class and these options before.</summary>
    public async Task<int> RegisterAsync(CancellationToken cancellationToken)
    {
        if (definition.Columns.Windows?.For(definition.Name) is { } events)
        {
            await using var history = new WindowHistory(Cluster, events);
            await history.DeclareWithoutRowsAsync(cancellationToken);
        }

        var version = await Cluster
            .RegisterRuleAsync(definition.Name, definition.DescribeRule(), cancellationToken)
            .WithOptionNamesAsync(definition.Name, definition.Training.Yaml);
        return version.Id.Version;
    }

    /// <summary>Trains on the rows, and returns the version. With a rule, that is the rule's if the rows are too few.</summary>
    /// <param name="served">The result of <see cref="FindServedAsync"/>.</param>
    public async Task<int> TrainAsync(
        IEnumerable<TRow> rows,
        ModelVersionSnapshot? served,
        CancellationToken cancellationToken
    )
    {
        var options = definition.Training;
        if (served is { Lineage.IsRule: true })
            options = definition.Rule is { } rule
                ? options with
                {
                    Rule = row => rule.Call(row).Text,
                }
                : options with
                {
                    AlwaysPromote = true,
                };

        var counts = new LabelCounts();
        try
        {
            var trained = await ml.TrainAsync(
                counts.CountAsync(rows, row => definition.Label.Get(row!), cancellationToken),
                definition.Selector,
                definition.Name,
                options,
                cancellationToken
            );
            var version = trained.Run.Version!.Value.Version;
            if (definition.Rule is null)
                await WarnIfConstantAsync(version, counts.Rows, cancellationToken);
            return version;
        }
        catch (OrleansMlException error)
            when (error.Code is OrleansMlErrorCodes.InvalidInput or OrleansMlErrorCodes.TaskFailed
                && counts is { IsComplete: true } and ({ Labels: < MinLabels } or { Vary: false })
                && FitsImport(served)
            )
        {
            return served!.Id.Version;
        }
        catch (OrleansMlException error)
            when (error.Code is OrleansMlErrorCodes.InvalidInput or OrleansMlErrorCodes.TaskFailed
                && counts.IsComplete
                && (
                    definition.Rule is null
                        ? counts.Rows == 0
                        : counts.Labels < MinLabels || !counts.Vary
                )
            )
        {
            if (definition.Rule is null)
                throw new OrleansMlException(
                    error.Status,
                    error.Code,
                    $"{error.Message} Give AddModel rows, or set Rule in its options, which predicts until there are enough outcomes.",
                    innerException: error
                );
            if (counts.Rows > 0)
                LogTooFew(ml.Logger, definition.Name, counts.Rows, error.Message);
            return await RegisterAsync(cancellationToken);
        }
    }

    /// <summary>Checks whether a version came in a bundle of this class and label, so that the model needs no rows.</summary>
    private bool FitsImport(ModelVersionSnapshot? version) =>
        version is { Lineage: { Bundle: not null, IsRule: false } }
        && version.RowClass == definition.RowClass
        && version.Signature.Outputs.Any(output =>
            (output.Column ?? output.Name) == definition.Label.Column
        );

    private async Task WarnIfConstantAsync(
        int number,
        long rows,
        CancellationToken cancellationToken
    )
    {
        var version = await Cluster.FindVersionAsync(definition.Name, number, cancellationToken);
        if (
            version is { Promotion.Previous: null } or { Promotion: null }
            && !version.Evaluations.Any(each =>
                each.Split != "train" && each.BeatsBaseline.Values.Contains(true)
            )
        )
            LogConstant(ml.Logger, definition.Name, number, rows);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Version {Version} of model {Model} serves, but its {Rows} rows do not show that it is better than a constant. It is trained again as outcomes arrive. Set Rule in the options of AddModel to serve your own rule until then"
    )]
    private static partial void LogConstant(ILogger logger, string model, int version, long rows);

    [LoggerMessage(
        LogLevel.Warning,
        "Model {Model} starts from its rule and its outcomes, because its {Rows} rows cannot be learned: {Reason}"
    )]
    private static partial void LogTooFew(ILogger logger, string model, long rows, string reason);
}
