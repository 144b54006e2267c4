using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Features;

/// <summary>Resolves feature views against their sources and prepares them for joins.</summary>
public sealed class FeatureViews(
    IGrainFactory grains,
    IModelSource models,
    ModelSignatures signatures,
    ScoringCalls calls,
    ILocalArtifacts artifacts,
    ViewFiles files,
    IRowExpressions sql,
    TopicTables topics,
    IProjects projects
)
{
    private const int MaxDepth = 8;

    /// <summary>Validates a definition, and returns the version that it would be saved as.</summary>
    public async Task<int> PreviewVersionAsync(
        string name,
        FeatureViewDocument view,
        FeatureViewSnapshot? current,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        var resolved = await ResolveAsync(name, view, cancellationToken);
        if (current is null)
            return 1;
        return resolved.Continues(current) ? current.Version : current.Version + 1;
    }

    /// <summary>Resolves a view document, which may be unsaved, against its source.</summary>
    /// <exception cref="InvalidInputException">The view is incompatible with its source.</exception>
    /// <exception cref="NotFoundException">The source does not exist.</exception>
    internal async Task<ResolvedFeatureView> ResolveAsync(
        string name,
        FeatureViewDocument view,
        CancellationToken cancellationToken
    )
    {
        var met = await ResolveAsync(name, view, new FeaturePins(), 0, cancellationToken);
        for (var of = met.Of; of is not null; of = of.Of)
        {
            if (of.Id.Split('@')[0] == name)
                throw new InvalidInputException(
                    $"view: using {met.Of!.Id} as the source of '{name}' would create a circular reference. Choose a source that does not depend on '{name}'."
                );
        }
        return met;
    }

    /// <summary>Resolves a selected view and checks that it can be joined.</summary>
    internal async Task<ResolvedFeatureView> FindAsync(
        FeatureSelection selection,
        FeaturePins pins,
        CancellationToken cancellationToken
    ) => await FindAsync(selection.View, pins, 0, cancellationToken);

    /// <summary>Resolves a view against an exact version of its table.</summary>
    /// <param name="isForServing">See <see cref="FeaturePins.IsForServing"/>.</param>
    internal Task<ResolvedFeatureView> FindAsync(
        ViewJob job,
        bool isForServing,
        CancellationToken cancellationToken
    ) =>
        FindAsync(
            job.View,
            new FeaturePins([LineageNodeIds.OfView(job.View), LineageNodeIds.Of(job.Table)])
            {
                IsForServing = isForServing,
            },
            0,
            cancellationToken
        );

    /// <summary>The columns that a view adds to rows, under their new names.</summary>
    /// <exception cref="InvalidInputException">A feature or key is missing.</exception>
    internal static IReadOnlyList<DatasetColumn> Added(
        FeatureSelection selection,
        ResolvedFeatureView view,
        DatasetManifest rows,
        string? time
    )
    {
        IReadOnlyList<string> keys = selection.Keys.Count > 0 ? selection.Keys : view.Keys;
        if (keys.Count != view.Keys.Count)
            throw new InvalidInputException(
                $"The view {view.Id} has {(view.Keys.Count == 0 ? "no keys" : $"the keys {string.Join(", ", view.Keys)}")}, but the join specifies these key columns: {string.Join(", ", keys)}. Specify exactly one column for each of the view's keys."
            );
        foreach (var key in keys)
        {
            if (view.Model is null)
                FeatureColumns.Key($"{rows.Id}", rows.Schema, key);
            else
                FeatureColumns.Find($"{rows.Id}", rows.Schema, key);
        }
        var ownEventTime = view.FindOwnEventTime(rows, time);
        var names =
            selection.Columns.Count > 0
                ? selection.Columns
                : [.. view.Features.Where((_, i) => !view.IsArray(i)).Select(f => f.Name)];
        if (names.Count == 0)
            names = [.. view.Features.Select(feature => feature.Name)];
        if (view.Of is not null && names.Any(name => view.IsArray(view.PlaceOf(name))))
            throw new InvalidInputException(
                $"The array features of the derived view {view.Id} cannot be joined to a dataset. Join them from the view that stores them, or select a single array element, for example json_extract(NAME, '$[0]')."
            );
        return
        [
            .. names.Select(name =>
                view.ColumnOf(name) with
                {
                    Name = selection.Prefix + name,
                    Nullable = true,
                    Feature = new FeatureOrigin
                    {
                        View = view.Id,
                        Name = name,
                        Keys = [.. keys],
                        OwnEventTime = ownEventTime,
                    },
                }
            ),
        ];
    }

    /// <summary>Prepares a view for joining to rows.</summary>
    /// <param name="columns">The columns to add.</param>
    /// <param name="schema">The rows' own columns.</param>
    /// <param name="dataset">The rows' dataset, which holds their image files; null if only keys are joined.</param>
    /// <param name="stored">The files of the view's root; null: the published ones, or else a temporary one.</param>
    internal async Task<JoinedView> JoinAsync(
        ResolvedFeatureView view,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<DatasetColumn> schema,
        DatasetManifest? dataset,
        IReadOnlyList<ArtifactId>? stored,
        CancellationToken stop
    )
    {
        int[] requested = [.. columns.Select(column => view.PlaceOf(column.Feature!.Name))];
        if (view.Model is { } model)
        {
            var plan = ModelFeatureView.Plan(
                await signatures.GetAsync(model, stop),
                columns[0].Feature!,
                schema
            );
            var outputs = plan.Outputs.Columns.Select(column => column.Name).ToList();
            return new ModelFeatureView(
                columns,
                model,
                plan,
                [.. requested.Select(place => outputs.IndexOf(view.Outputs[place]))],
                calls,
                (hashes, token) => DatasetImages.OpenAsync(artifacts, dataset!, hashes, token)
            );
        }
        var origin = columns[0].Feature!;
        if (view.Of is { } of)
        {
            var joined = await JoinAsync(
                of,
                [
                    .. of.Features.Select(feature => new DatasetColumn
                    {
                        Name = feature.Name,
                        Kind = feature.Kind,
                        Feature = origin with { View = of.Id, Name = feature.Name },
                    }),
                ],
                schema,
                dataset,
                stored,
                stop
            );
            return new DerivedView(columns, joined, () =>
                sql.Prepare(joined.Columns, [.. requested.Select(place => view.Expressions[place])])
            );
        }
        var opened = stored is null
            ? await files.OpenAsync(view, stop)
            : await files.OpenAsync(view.Plan!, stored, mapped: null, stop);
        return new LookedUpView(columns, view.Plan!, schema, requested, opened);
    }

    private async Task<ResolvedFeatureView> FindAsync(
        string reference,
        FeaturePins pins,
        int depth,
        CancellationToken cancellationToken
    )
    {
        var name = reference.Split('@')[0];
        int? version = pins.Next
            ?? (
                name == reference
                    ? null
                    : int.Parse(reference[(name.Length + 1)..], CultureInfo.InvariantCulture)
            );
        var view = await grains
            .GetGrain<IFeatureViewGrain>(name)
            .GetAsync(version, cancellationToken)
            ?? throw new NotFoundException(
                $"Feature view {name}{(version is null ? "" : $"@{version}")} was not found. Save it first."
            );
        var id = $"{view.Name}@{view.Version}";
        pins.Add(LineageNodeIds.OfView(id));
        var document = FeatureViewDocument.Parse(view.Document);
        return await ResolveAsync(
            id,
            document with
            {
                View = document.View is null ? null : view.Of,
                Model = document.Model is null ? null : view.Of,
            },
            pins,
            depth,
            cancellationToken
        );
    }

    private async Task<ResolvedFeatureView> ResolveAsync(
        string id,
        FeatureViewDocument view,
        FeaturePins pins,
        int depth,
        CancellationToken cancellationToken
    )
    {
        if (!pins.IsForServing)
            projects.Require(id, view.GetUses());

        if (view.Model is { } reference)
            return await ResolveModelViewAsync(id, view, reference, pins, cancellationToken);
        if (view.View is { } other)
            return depth < MaxDepth
                ? Derive(id, view, await FindAsync(other, pins, depth + 1, cancellationToken))
                : throw new InvalidInputException(
                    $"view: {other} is derived from itself, or its chain of source views is too long ({MaxDepth} or more views)."
                );
        // Resolving a topic stores its new events, which must stop when the topic is no longer shared.
        var table =
            view.Topic is { } topic
            && projects.MayRead(projects.OwnerOf(id), ResourceKind.Topic, topic)
                ? await topics.FindAsync(view, topic, pins.Next, cancellationToken)
                : await TableAsync(view.Dataset!, pins.Next, cancellationToken);
        pins.Add(LineageNodeIds.Of(table.Id));
        var plan = FeatureViewPlan.Of(
            FeatureTypes.Infer(view, table.Schema, sql),
            $"{table.Id}",
            table.Schema
        );
        // Compile now to report expression errors early.
        using (new SourceRowConverter(plan, sql))
            return new ResolvedFeatureView(id, view)
            {
                Keys = view.Keys,
                Features =
                [
                    .. plan.Reader.Features.Select(
                        (f, i) =>
                            plan.IsArray(i)
                                ? Describe(view, f.Name, f.Kind) with
                                {
                                    Text =
                                        "an array; to train on it, list it in the join's columns",
                                }
                                : Describe(view, f.Name, f.Kind, table.Schema)
                    ),
                ],
                Table = table,
                Plan = plan,
            };
    }

    private async Task<DatasetManifest> TableAsync(
        DatasetReference dataset,
        int? pinned,
        CancellationToken cancellationToken
    ) =>
        await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(pinned ?? dataset.Version, cancellationToken)
        ?? throw new NotFoundException($"Dataset {dataset} was not found. Import it first.");

    private async Task<ResolvedFeatureView> ResolveModelViewAsync(
        string id,
        FeatureViewDocument view,
        string reference,
        FeaturePins pins,
        CancellationToken cancellationToken
    )
    {
        var name = reference.Split('@')[0];
        var model = await models.FindAsync(name, cancellationToken)
            ?? throw new NotFoundException($"Model '{name}' was not found.");
        var version = pins.Next is { } pinned
            ? new ModelVersionId(name, pinned)
            : VersionReferences.Resolve(
                model,
                reference == name ? "" : reference[(name.Length + 1)..]
            );
        pins.Add(LineageNodeIds.Of(version));
        var signature = await signatures.GetAsync(version, cancellationToken);
        var outputs = Core.Tensors.OutputColumns.Of(signature, "").Columns;
        IReadOnlyList<(string Name, DatasetColumn Column)> given =
            view.Features.Count > 0
                ?
                [
                    .. view.Features.Select(feature =>
                        (
                            feature.Name,
                            FeatureColumns.Find($"The output of {version}", outputs, feature.Value)
                        )
                    ),
                ]
                :
                [
                    .. outputs
                        .Where(output =>
                            output.Name != Encoders.TokenCount
                            || Encoders.InputOf(signature) is null
                        )
                        .Select(output => (output.Name, output)),
                ];
        return new ResolvedFeatureView(id, view)
        {
            Keys = [.. signature.Inputs.Where(i => !i.Optional).Select(i => i.Column ?? i.Name)],
            Features = [.. given.Select(f => Describe(view, f.Name, f.Column.Kind))],
            Shapes = [.. given.Select(f => f.Column.Shape)],
            Outputs = [.. given.Select(f => f.Column.Name)],
            Model = version,
            LooksUpFeatures = signature.Inputs.Any(input => input.Feature is not null),
        };
    }

    private ResolvedFeatureView Derive(string id, FeatureViewDocument view, ResolvedFeatureView of)
    {
        if (of.Model is not null)
            throw new InvalidInputException(
                $"view: the feature view {of.Id} contains model predictions, so it cannot be the source of a derived view. Use the model itself as the source. Alternatively, derive from a view that reads a dataset or topic."
            );
        IReadOnlyList<DatasetColumn> schema =
        [
            .. of.Features.Select(f => new DatasetColumn { Name = f.Name, Kind = f.Kind }),
        ];
        List<RowExpression> expressions = [];
        foreach (var feature in FeatureTypes.Infer(view, schema, sql).Features)
        {
            if (
                feature.Take is not FeatureAggregation.Last
                || feature.Over is not null
                || feature.Gap is not null
            )
                throw new InvalidInputException(
                    $"features: the feature '{feature.Name}' is in a derived view, so it cannot set 'aggregation', 'window' or 'gap'. Define the feature in the source view {of.Id} instead."
                );
            expressions.Add(
                schema.FirstOrDefault(column => column.Name == feature.Value) is { } column
                    ? new RowExpression(feature.Name, column.Name, column.Kind)
                    : new RowExpression(feature.Name, feature.Value, FeatureTypes.KindOf(feature))
            );
        }
        if (expressions.Count == 0)
            throw new InvalidInputException(
                $"features: expected at least one feature to compute from the source view {of.Id}."
            );
        sql.Prepare(schema, expressions).Dispose();
        return new ResolvedFeatureView(id, view)
        {
            Keys = of.Keys,
            Features = [.. expressions.Select(e => Describe(view, e.Name, e.Kind))],
            Expressions = expressions,
            Of = of,
        };
    }

    private static FeatureDescription Describe(
        FeatureViewDocument view,
        string name,
        ColumnKind kind,
        IReadOnlyList<DatasetColumn>? schema = null
    )
    {
        var feature = view.Features.FirstOrDefault(f => f.Name == name);
        var text = feature is null || feature.Value == name ? "" : feature.Value;
        var namesNoColumn = text.Length == 0 && schema?.Any(c => c.Name == name) is false;
        if (namesNoColumn && feature is { Take: FeatureAggregation.Count })
            text = view.IsStatic ? "count of rows" : "count of events";
        else if (feature is { Take: not FeatureAggregation.Last })
            text =
                $"{feature.Take.ToString().ToLowerInvariant()} of {(text.Length > 0 ? text : name)}";
        if (feature?.Over is { } over)
            text += $" over {DurationText.Format(over)}";
        if ((feature?.Gap ?? view.Gap) is { } gap)
            text += $" with a gap of {DurationText.Format(gap)}";
        return new FeatureDescription
        {
            Name = name,
            Kind = kind,
            Text = text.Trim(),
        };
    }
}
