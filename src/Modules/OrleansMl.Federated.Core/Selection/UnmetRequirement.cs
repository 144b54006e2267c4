using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>Something that a round needs and a device lacks.</summary>
/// <param name="Name">The name under which it is counted.</param>
/// <param name="Message">The explanation for the device.</param>
public sealed record UnmetRequirement(RoundPlan Round, string Name, string Message)
{
    /// <summary>The name under which the devices that cannot evaluate are counted.</summary>
    public const string HeldOutExamples = "held-out examples";

    /// <summary>Returns the first requirement that the device does not meet, or null.</summary>
    internal static UnmetRequirement? Find(OpenRound round, in DeviceRequest request)
    {
        var plan = round.Plan;
        var lacking = round.Needs & ~request.Capabilities;
        if (
            request.Declined is { } declined
            && (plan.Plan.Measure is null || lacking != DeviceCapabilities.None)
        )
            return new(
                plan,
                NameOf(declined, plan.Plan),
                $"This device declined to take part in job '{plan.Job}'."
            );

        if (
            plan.Plan.Measure is null
            && request.Capabilities.HasFlag(DeviceCapabilities.MeasureOnly)
        )
            return new(
                plan,
                "training examples",
                $"Job '{plan.Job}' is training, and this device is not ready to train."
            );
        if (lacking.HasFlag(DeviceCapabilities.Evaluation))
            return new(
                plan,
                HeldOutExamples,
                $"Job '{plan.Job}' is evaluating its model. This device has no held-out examples, or an SDK that cannot evaluate."
            );

        if (lacking != DeviceCapabilities.None)
        {
            var names = CapabilityNames.Of(lacking);
            var remedy = lacking.HasFlag(DeviceCapabilities.Secure)
                ? $" A device that cannot mask its update can take part only in a job with {SecureDefaults.Off}."
                : "";
            return new(
                plan,
                $"capability {names[0]}",
                $"Job '{plan.Job}' needs capabilities that this device lacks: {string.Join(", ", names)}.{remedy}"
            );
        }

        // The graph's requirements do not apply to a device that trains with its own code.
        if (
            plan.Plan.Model.Graph is not { } graph
            || !request.Capabilities.HasFlag(DeviceCapabilities.Graph)
        )
            return null;

        if (request.MemoryBytes < graph.MemoryBytes)
            return new(
                plan,
                "memory",
                $"Job '{plan.Job}' needs about {graph.MemoryBytes:N0} bytes of memory, but this device allows {request.MemoryBytes:N0}."
            );

        return request.Operators is { } operators
            ? FindOperator(plan, graph.Operators, operators)
            : null;
    }

    private static UnmetRequirement? FindOperator(
        RoundPlan plan,
        IReadOnlyList<string> needed,
        IReadOnlySet<string> available
    )
    {
        var missing = needed.Where(name => !available.Contains(name)).ToList();
        if (missing.Count == 0)
            return null;

        return new(
            plan,
            $"operator {missing[0]}",
            $"Job '{plan.Job}' needs ONNX operators that this device lacks: {string.Join(", ", missing)}."
        );
    }

    private static string NameOf(DeviceDecline declined, DevicePlan plan) =>
        declined switch
        {
            { Reason: DeviceDecline.UnsupportedModel } => "support for the model",
            { Reason: DeviceDecline.Tokenizer } => "a subword tokenizer",
            {
                Reason: not (
                    DeviceDecline.MissingColumn
                    or DeviceDecline.InvalidExamples
                    or DeviceDecline.NoExamples
                )
            } => ReportedNames.Other,
            // These counts have no noise, so they must not describe the examples.
            _ when plan.Privacy is not null => "valid examples",
            { Reason: DeviceDecline.MissingColumn, Column: { Length: > 0 } column } =>
                $"the column {column}",
            { Reason: DeviceDecline.NoExamples } => "examples",
            _ => "valid examples",
        };
}
