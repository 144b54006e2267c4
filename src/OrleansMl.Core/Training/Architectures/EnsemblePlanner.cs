using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Plans each ensemble member as a separate training.</summary>
internal static class EnsemblePlanner
{
    /// <summary>The plan, or null when errors were reported.</summary>
    public static TrainingPlan? Plan(
        TrainingConfig config,
        DatasetManifest dataset,
        PlanReading reading,
        ModelStart? start
    )
    {
        if (start is not null && start.MemberPlans.Count != config.Members.Count)
            return reading.Reject<TrainingPlan>(
                "",
                "members",
                $"expected the {Plurals.Count(start.MemberPlans.Count, "member")} of {start.Version}, got {config.Members.Count}. Remove model_type and members to update the version as it is."
            );

        var members = new List<MemberPlan>();
        var chosen = new List<ChosenKey>();
        for (var i = 0; i < config.Members.Count; i++)
        {
            if (
                !TrainingPlanner.TryPlan(
                    MemberConfigs.Of(config, i),
                    dataset,
                    out var plan,
                    out var errors,
                    reading.Network,
                    start?.Member(i)
                )
            )
            {
                foreach (var error in errors)
                    reading.Report(error.Line, error.Column, error.Path, error.Message);
                return null;
            }
            members.Add(new MemberPlan(config.Members[i].Weight, plan!));
            // A member's input encoding follows from its model type.
            chosen.AddRange(
                plan!
                    .Chosen.Where(key =>
                        !key.Path.StartsWith("input_features", StringComparison.Ordinal)
                        && key.Path != "refit"
                    )
                    .Select(key => key with { Path = $"members[{i}].{key.Path}" })
            );
        }
        return members[0].Plan with { Members = members, Chosen = chosen };
    }
}
