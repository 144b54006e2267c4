using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>Finds the names in a policy's section <c>watch</c> that match nothing. These are warnings, because a later version may have them.</summary>
public static class WatchReferences
{
    /// <summary>Returns a warning for each unknown input, output or baseline.</summary>
    /// <param name="watch">The section, which has passed <see cref="WatchPolicyChecks"/>.</param>
    /// <param name="signatures">The signatures of its versions in use.</param>
    public static IEnumerable<string> FindUnknown(
        WatchPolicy watch,
        ModelSnapshot model,
        IReadOnlyList<ModelSignature> signatures
    )
    {
        ArgumentNullException.ThrowIfNull(watch);
        ArgumentNullException.ThrowIfNull(model);
        List<TensorSignature> monitored =
        [
            .. signatures
                .Select(PackedInputs.Expand)
                .SelectMany(each => each.Inputs.Concat(each.Outputs)),
        ];
        List<string> names = [.. monitored.Select(tensor => tensor.Name).Distinct()];
        List<string> features =
        [
            .. names.Union(monitored.Select(tensor => tensor.Column).OfType<string>()),
        ];
        List<string> logged =
        [
            .. names.Union(signatures.SelectMany(each => each.Inputs).Select(input => input.Name)),
            .. monitored.SelectMany(input => input.Feature?.Keys ?? []).Except(names),
        ];

        string?[] warnings =
        [
            .. watch.Alerts.Select(rule =>
                Check(rule.Feature, features, $"watch.alerts: the rule '{rule.Name}' cannot fire")
            ),
            .. watch.Alerts.Select(rule => CheckBaseline(rule, model)),
            .. watch.Columns.Keys.Select(name =>
                Check(name, names, "watch.columns: an entry has no effect")
            ),
            .. (watch.Payloads?.Exclude ?? []).Select(name =>
                Check(
                    name,
                    logged,
                    "watch.payloads.exclude: an entry excludes nothing from the log"
                )
            ),
        ];
        return warnings.OfType<string>();
    }

    private static string? Check(string? name, List<string> known, string consequence) =>
        name is null || known.Contains(name)
            ? null
            : $"{consequence}, because the model has no input or output named '{name}'{NearestName.Hint(name, known)}";

    private static string? CheckBaseline(AlertRule rule, ModelSnapshot model) =>
        rule.Baseline is not { } baseline
        || model.Aliases.ContainsKey(baseline)
        || (
            int.TryParse(baseline, CultureInfo.InvariantCulture, out var version)
            && version > 0
            && version <= model.LatestVersion
        )
            ? null
            : $"watch.alerts: the rule '{rule.Name}' cannot fire, because its baseline '{baseline}' is not a version or alias of the model.";
}
