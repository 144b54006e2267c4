using OrleansMl.Cli.Effects;
using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Cli.Models;

internal static class ModelText
{
    private const int ShownMoves = 10;
    private const int ShownClasses = 50;

    public static void Show(CliSession session, ModelSnapshot model)
    {
        session.Line(
            model.LatestVersion > 0
                ? $"model {model.Name}: the latest version is {model.LatestVersion}"
                : $"model {model.Name}: no version can be served"
        );
        if (model.StoredVersions is { Count: > 0 } stored)
            session.Table(
                stored.OrderByDescending(pair => pair.Key).Take(ShownMoves),
                ("stored, not served", pair => $"{model.Name}@{pair.Key}"),
                ("format", pair => pair.Value)
            );
        if (model.Aliases.Count > 0)
            session.Table(
                model.Aliases.OrderBy(a => a.Key, StringComparer.Ordinal),
                ("alias", a => a.Key),
                ("version", a => $"{a.Value}")
            );
        if (model.Review.IsRequired)
            session.Line(
                $"versions need approval{(model.Review.Owner.Length > 0 ? $" by {model.Review.Owner}" : "")}"
            );
        foreach (var rollback in model.Suspensions ?? [])
            session.Line(new ServingGate(model).FindSuspension(rollback.Alias)!);
        if (model.Proposals.Count > 0)
            session.Table(
                model.Proposals.Take(ShownMoves),
                ("version", p => $"{p.Version}"),
                ("stage", p => model.StageOf(p.Version).ToString().ToLowerInvariant()),
                ("proposed by", p => p.By),
                ("reason", p => p.Reason),
                ("decision", Decision)
            );
        if (model.History.Count > 0)
            session.Table(
                model.History.Take(ShownMoves),
                ("time", h => TextFormat.Time(h.At)),
                ("alias", h => h.Alias),
                ("from", h => $"{h.From}"),
                ("to", h => $"{h.To}"),
                ("by", h => h.By),
                ("reason", h => h.Reason)
            );
    }

    public static void Show(CliSession session, ModelVersionSnapshot version)
    {
        var task =
            version.Signature.Task == "unknown"
                ? version.Signature.Objective ?? "unknown task"
                : version.Signature.Task;
        session.Line($"{version.Id}: {task}, created {TextFormat.Time(version.CreatedAt)}");
        var lineage = version.Lineage;
        if (lineage.QuantizedFrom is { } original)
            session.Line($"quantized to INT8 from {original}");
        if (lineage.Run is { } run)
            session.Line($"trained by run {run} (attempt {lineage.Attempt}) on {lineage.Dataset}");
        if (lineage.Parent is { } parent)
            session.Line($"warm-started from {parent}");
        if (lineage.Source is { } source)
            session.Line(
                $"imported from {source}{(lineage is { Run: null, Dataset: { } data } ? $", {(lineage.Bundle is null ? "trained on" : "with the history")} {data}" : "")}"
            );
        Tensors(session, version.Signature);
        foreach (var input in version.Signature.Inputs.Where(input => input.Columns is not null))
            session.Line($"columns of {input.Name}: {Classes(input.Columns!)}");
        if (
            version.Signature.Outputs.FirstOrDefault(output =>
                output is { Dimensions: not null, Column: not null }
            ) is
            { } predicted
        )
            session.Line($"target: {predicted.Column}");
        if (version.Signature.ClassLabels.Count > 0)
            session.Line($"classes: {Classes(version.Signature.ClassLabels)}");
        if (version.Unbatched is { Length: > 0 } unbatched)
            session.Line($"requests are not batched: {unbatched}{BatchingHint(version.Signature)}");
        RunText.Evaluations(session, [.. version.Evaluations.Where(e => e.Metrics.Count > 0)]);
        RunText.ShowBeforeAndAfter(session, version.Evaluations);
        RunText.Notes(session, version.Notes);
        RunText.Warnings(session, version.Warnings);
        RunText.Promotion(session, version.Promotion);
        EffectText.Show(session, version.Effects);
        session.Line($"{(version.Pipeline is null ? "onnx" : "document")} {version.Onnx}");
        if (version.Weights is { } weights)
            session.Line($"weights {weights}");
    }

    public static void Show(CliSession session, Trainability trainability)
    {
        if (trainability.Groups.Count == 0)
        {
            session.Line(
                trainability.IsTrainable
                    ? "trainable: a warm start adds trees"
                    : $"not trainable: {trainability.Reason}"
            );
            return;
        }

        session.Line(
            $"trainable: {trainability.Parameters:N0} parameters, in these groups for start_from.rates"
        );
        session.Table(
            trainability.Groups,
            ("group", group => group.Name),
            ("parameters", group =>
                group.Parameters is { } count ? $"{count:N0}" : "depends on the target"
            ),
            ("frozen", Frozen)
        );
        if (trainability.OmittedGroups > 0)
            session.Line($"and {trainability.OmittedGroups:N0} smaller groups");

        static string Frozen(ParameterGroup group) =>
            group.FrozenParameters == 0 ? ""
            : group.FrozenParameters == group.Parameters ? "all"
            : $"{group.FrozenParameters:N0}";
    }

    private static string Decision(VersionProposal proposal) =>
        proposal.IsApproved is not { } approved
            ? "pending"
            : $"{(approved ? "approved" : "declined")} by {proposal.DecidedBy}{(proposal.DecisionReason.Length > 0 ? $": {proposal.DecisionReason}" : "")}";

    private static string Classes(IReadOnlyList<string> labels)
    {
        var shown = labels.Take(ShownClasses).ToList();
        // A comma separator would be ambiguous if names contain commas.
        var text = string.Join(shown.Exists(label => label.Contains(',')) ? " | " : ", ", shown);
        return labels.Count > ShownClasses
            ? $"{text} and {labels.Count - ShownClasses:N0} more"
            : text;
    }

    private static string BatchingHint(ModelSignature signature) =>
        BatchShapes.FindBatchingObstacle(signature) is null
            ? ". If each row's prediction depends only on that row, set batching.assumeIndependentRows in the model's serving policy"
            : "";

    public static void Tensors(CliSession session, ModelSignature signature) =>
        session.Table(
            ["tensor", "name", "datatype", "shape"],
            signature
                .Inputs.Select(t => Tensor("input", t))
                .Concat(signature.Outputs.Select(t => Tensor("output", t)))
        );

    private static IReadOnlyList<string> Tensor(string kind, TensorSignature tensor) =>
        [
            kind + (tensor.Optional ? ", with a default" : ""),
            tensor.Name,
            tensor.Datatype,
            tensor.AnyRank
                ? "any"
                : string.Join('×', tensor.Shape.Select((_, d) => Size(tensor, d))),
        ];

    // Distinguish multiple dynamic dimensions by their names in the model file.
    private static string Size(TensorSignature tensor, int dimension) =>
        tensor.Shape[dimension] >= 0 ? $"{tensor.Shape[dimension]}"
        : tensor.Dimensions?[dimension] is { Length: > 0 } name ? name
        : "N";
}
