using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Voters;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Labeling.Votes;

/// <summary>Checks labeling functions against a dataset version, and resolves the datasets and models that they use.</summary>
public sealed class FunctionBinder(
    LabelingRowReader reader,
    IModelSource models,
    ModelSignatures signatures,
    ScoringCalls calls,
    ILocalArtifacts artifacts,
    IRowExpressions sql,
    TimeProvider time
)
{
    private const long MaxLookupRows = 20_000_000;

    /// <exception cref="InvalidInputException">The function does not fit the dataset or the classes.</exception>
    /// <exception cref="NotFoundException">Its lookup dataset or model does not exist.</exception>
    internal async Task<BoundFunction> BindAsync(
        LabelingFunction function,
        LabelClasses classes,
        DatasetManifest dataset,
        PinnedVersions pins,
        CancellationToken cancellationToken
    )
    {
        var rule = LabelingFunctionDocument.FromDefinition(function.Definition) with
        {
            Name = function.Name,
        };
        if (rule.Vote is { } name && !classes.Names.Contains(name))
            throw new InvalidInputException(
                $"The labeling function assigns the unknown class '{name}'{NearestName.Hint(name, classes.Names)}"
            );

        var vote = rule.Vote is null ? null : classes.Find(rule.Vote);
        switch (rule.Kind)
        {
            case "keywords":
                return Bind([FindText(dataset, rule.Column!)], () =>
                    new KeywordVoter(rule, vote!.Value)
                );
            case "regex":
                RegexVoter.Check(rule);
                return Bind([FindText(dataset, rule.Column!)], () =>
                    new RegexVoter(rule, vote!.Value, time)
                );
            case "sql":
                // Checking against all columns lets the error for a misspelled one suggest its name.
                new SqlVoter(rule, dataset.Schema, classes, sql).Dispose();
                var read = ColumnMentions.In(rule.Sql!, dataset.Schema);
                return Bind(read, () => new SqlVoter(rule, read, classes, sql));
            case "lookup":
                var table = await reader.FindAsync(
                    rule.Lookup!.Dataset,
                    pins.Take(),
                    cancellationToken
                );
                return BindLookup(function, rule.Lookup, vote, classes, dataset, table);
            case "model":
                var model = await FindModelAsync(rule.Model!, pins.Take(), cancellationToken);
                return await BindModelAsync(
                    function,
                    rule,
                    classes,
                    dataset,
                    model,
                    cancellationToken
                );
            default:
                var column = LabelingColumns.FindScalar(dataset, rule.Column!);
                return Bind([column], () => new ColumnVoter(column, rule.Abstain, classes));
        }

        BoundFunction Bind(IReadOnlyList<DatasetColumn> columns, Func<Voter> open) =>
            new(function, columns, _ => Task.FromResult(open()));
    }

    private static DatasetColumn FindText(DatasetManifest dataset, string name)
    {
        var column = LabelingColumns.FindScalar(dataset, name);
        return column.Kind is ColumnKind.Text
            ? column
            : throw new InvalidInputException(
                $"Column '{name}' of {dataset.Id} holds {FeatureColumns.Describe(column.Kind)}; expected strings. Use a labeling function of type 'sql', or import the column with --column {name}=text."
            );
    }

    private BoundFunction BindLookup(
        LabelingFunction function,
        LookupDocument lookup,
        short? vote,
        LabelClasses classes,
        DatasetManifest dataset,
        DatasetManifest table
    )
    {
        if (table.Rows > MaxLookupRows)
            throw new InvalidInputException(
                $"Expected a lookup dataset of at most {MaxLookupRows:N0} rows, got {table.Rows:N0} in {table.Id}. Remove the rows that the labeling function does not need."
            );

        List<DatasetColumn> keys =
        [
            .. lookup.Keys.Select(name => LabelingColumns.FindScalar(dataset, name)),
        ];
        List<DatasetColumn> read =
        [
            .. (lookup.Match ?? lookup.Keys).Select(name =>
                LabelingColumns.FindScalar(table, name)
            ),
        ];
        foreach (var (key, match) in keys.Zip(read))
        {
            // An import drops the leading zeros of integers, so strings and integers would match only sometimes.
            if (
                key.Kind != match.Kind
                && !DatasetSchemas.Widens(key, match)
                && !DatasetSchemas.Widens(match, key)
            )
                throw new InvalidInputException(
                    $"Column '{key.Name}' of {dataset.Id} holds {FeatureColumns.Describe(key.Kind)}, but the matching column '{match.Name}' of the lookup dataset {table.Id} holds {FeatureColumns.Describe(match.Kind)}. Import both columns with the same type."
                );
        }
        if (lookup.Value is { } value)
            read.Add(LabelingColumns.FindScalar(table, value));

        // The table can be large, and voting does not change it, so all threads share one copy.
        Task<Voter>? loading = null;
        object? gate = null;
        return new BoundFunction(function, keys, stop =>
            LazyInitializer.EnsureInitialized(ref loading, ref gate, () => LoadAsync(stop))
        )
        {
            Source = LineageNodeIds.Of(table.Id),
        };

        async Task<Voter> LoadAsync(CancellationToken cancellationToken)
        {
            var voter = new LookupVoter(keys, read, vote, classes);
            await reader.ScanAsync(table, read, (batch, _) => voter.Add(batch), cancellationToken);
            return voter;
        }
    }

    private async Task<BoundFunction> BindModelAsync(
        LabelingFunction function,
        LabelingFunctionDocument rule,
        LabelClasses classes,
        DatasetManifest dataset,
        ModelVersionId model,
        CancellationToken cancellationToken
    )
    {
        var rows = RowSource.Of(dataset);
        using var inputs = await signatures.OfRowsAsync(model, rows, cancellationToken);
        var targets = ModelOutputs
            .Describe(inputs.Signature)
            .Count(output => output.Probabilities is not null);
        if (targets > 1)
            throw new InvalidInputException(
                $"Model {model} predicts {targets} targets; expected one. Wrap it in a pipeline that selects one output."
            );

        var pinned = rows with { FeatureSources = inputs.FeatureSources };
        return new BoundFunction(function, inputs.Columns, OpenAsync)
        {
            Source = LineageNodeIds.Of(model),
            FeatureSources = inputs.FeatureSources ?? [],
        };

        async Task<Voter> OpenAsync(CancellationToken stop) =>
            new ModelVoter(
                rule,
                model,
                await signatures.OfRowsAsync(model, pinned, stop),
                classes,
                calls,
                await DatasetImages.OpenAsync(artifacts, dataset, stop)
            );
    }

    private async Task<ModelVersionId> FindModelAsync(
        string reference,
        int? pinned,
        CancellationToken cancellationToken
    )
    {
        var parts = reference.Split('@');
        if (pinned is { } version)
            return new ModelVersionId(parts[0], version);

        var model = await models.FindAsync(parts[0], cancellationToken)
            ?? throw new NotFoundException($"Model '{parts[0]}' was not found.");
        return VersionReferences.Resolve(model, parts.ElementAtOrDefault(1) ?? "");
    }
}
