using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Bundles;

/// <summary>Reconnects a bundled model to the feature store. A view with the same name but another definition would supply wrong values.</summary>
public sealed class BundledFeatures(IGrainFactory grains, IProjects projects, WindowImport windows)
{
    /// <summary>Returns the definitions of the readable views that supply a model's inputs, by <c>name@version</c>.</summary>
    public async Task<IReadOnlyDictionary<string, string>> DescribeAsync(
        ModelSignature signature,
        Func<string, bool> mayRead,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, string> definitions = [];
        foreach (var view in ViewsOf(signature).Where(mayRead))
        {
            if (
                view.Split('@') is [var name, var number]
                && int.TryParse(number, CultureInfo.InvariantCulture, out var version)
                && await grains
                    .GetGrain<IFeatureViewGrain>(name)
                    .GetAsync(version, cancellationToken)
                    is { } found
            )
                definitions[view] = found.Document;
        }

        return definitions;
    }

    /// <summary>Returns the sources of the views that an application has declared for the model's windows; null if there are none.</summary>
    /// <param name="definitions">The result of <see cref="DescribeAsync"/>.</param>
    public async Task<IReadOnlyDictionary<string, BundledWindows>?> DescribeWindowsAsync(
        string model,
        IReadOnlyDictionary<string, string> definitions,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, BundledWindows> sources = [];
        foreach (var (view, definition) in definitions)
        {
            if (
                view.Split('@')[0] == WindowNames.OfView(model, definition)
                && FeatureViewDocument.Parse(definition).Topic is { } events
                && await grains.GetGrain<ITopicSettingsGrain>(events).GetAsync(cancellationToken)
                    is { } topic
                && await grains
                    .GetGrain<IDatasetGrain>(events)
                    .GetVersionAsync(null, cancellationToken)
                    is { } history
            )
                sources[view] = new(history.Schema, topic);
        }

        return sources.Count > 0 ? sources : null;
    }

    /// <summary>Points an entry's inputs at the identical views that a model may read, creates those of its own windows, and makes the others ordinary inputs.</summary>
    /// <param name="mayRead">Checks whether the importer may read a view, whose values the model could return.</param>
    /// <param name="mayCreate">Checks whether the importer may create the resources of window features.</param>
    /// <param name="by">The importer's name.</param>
    public async Task<BundleEntry> ConnectAsync(
        BundleEntry entry,
        string model,
        Func<string, Task<bool>> mayRead,
        Func<ResourceKind, string, bool> mayCreate,
        string by,
        CancellationToken cancellationToken
    )
    {
        var signature = entry.Version.Signature;
        Dictionary<string, string?> local = [];
        foreach (var view in ViewsOf(signature))
            local[view] = await FindOrCreateAsync(view);

        // If a disconnected input stayed optional, a request with only the keys would silently get imputed values.
        var inputs = signature.Inputs.Select(input =>
            input.Feature is not { } feature ? input
            : local[feature.View] is { } view
                ? input with
                {
                    Feature = feature with { View = view },
                }
            : input with { Feature = null, AllowsMissing = false, Optional = false }
        );
        var notes = local
            .Where(view => view.Value is null)
            .Select(view =>
                $"'{model}' cannot read a feature view with the name and definition of {view.Key}, so requests must include a value for each of these inputs: {string.Join(", ", signature.Inputs.Where(input => input.Feature?.View == view.Key).Select(input => input.Name))}. To look them up by key, save or share the view and import the bundle again."
            );
        return entry with
        {
            Version = entry.Version with { Signature = signature with { Inputs = [.. inputs] } },
            Notes = [.. entry.Notes, .. notes],
        };

        async Task<string?> FindOrCreateAsync(string view)
        {
            var definition = entry.FeatureViews.GetValueOrDefault(view);
            var original = await FindLocalAsync(view.Split('@')[0], definition);
            if (definition is null || entry.Windows?.GetValueOrDefault(view) is not { } source)
                return original;

            var (name, events, document) = WindowImport.Rename(definition, source, model);
            if ((await FindLocalAsync(name, document) ?? original) is { } existing)
                return existing;
            if (
                !mayCreate(ResourceKind.Dataset, events)
                || !mayCreate(ResourceKind.Topic, events)
                || !mayCreate(ResourceKind.FeatureView, name)
            )
                return null;

            await windows.CreateAsync(definition, source, model, by, cancellationToken);
            return await FindLocalAsync(name, document);
        }

        Task<string?> FindLocalAsync(string view, string? definition) =>
            FindAsync(view, definition, model, mayRead, cancellationToken);
    }

    private async Task<string?> FindAsync(
        string view,
        string? definition,
        string model,
        Func<string, Task<bool>> mayRead,
        CancellationToken cancellationToken
    )
    {
        if (
            definition is null
            || !ResourceName.IsValid(view)
            || !projects.MayRead(projects.OwnerOf(model), ResourceKind.FeatureView, view)
            || !await mayRead(view)
        )
            return null;

        var grain = grains.GetGrain<IFeatureViewGrain>(view);
        var versions = (await grain.GetAsync(null, cancellationToken))?.Versions ?? [];
        foreach (var version in versions.Reverse())
        {
            if (
                (await grain.GetAsync(version, cancellationToken))?.Document.Trim()
                == definition.Trim()
            )
                return $"{view}@{version}";
        }

        return null;
    }

    private static IEnumerable<string> ViewsOf(ModelSignature signature) =>
        signature.Inputs.Select(input => input.Feature?.View).OfType<string>().Distinct();
}
