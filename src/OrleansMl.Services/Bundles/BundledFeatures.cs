using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Bundles;

/// <summary>Reconnects a bundled model to the feature store. A view with the same name but another definition would supply wrong values.</summary>
public sealed class BundledFeatures(IGrainFactory grains, IProjects projects)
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

    /// <summary>Points an entry's inputs at the identical views that a model may read, and makes the others ordinary inputs.</summary>
    /// <param name="mayRead">Checks whether the importer may read a view, whose values the model could return.</param>
    public async Task<BundleEntry> ConnectAsync(
        BundleEntry entry,
        string model,
        Func<string, Task<bool>> mayRead,
        CancellationToken cancellationToken
    )
    {
        var signature = entry.Version.Signature;
        Dictionary<string, string?> local = [];
        foreach (var view in ViewsOf(signature))
            local[view] = await FindAsync(
                view.Split('@')[0],
                entry.FeatureViews.GetValueOrDefault(view),
                model,
                mayRead,
                cancellationToken
            );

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
