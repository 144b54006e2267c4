using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Evaluations;

/// <summary>What a job's state says about its evaluations on devices.</summary>
internal static class JobEvaluations
{
    /// <summary>Checks whether the next round scores the model without its new inputs. The ordinary evaluation follows it.</summary>
    public static bool IsWithoutNewDue(this FederatedJobState state) =>
        state is { IsEvaluationDue: true, Start.Added.Inputs.Count: > 0, WithoutNew: null };

    /// <summary>Returns whom the devices of the current evaluation stand for.</summary>
    public static EvaluatedDevices GetEvaluatedDevices(this FederatedJobState state) =>
        state switch
        {
            { Round.Group: not null } => EvaluatedDevices.Unseen,
            { Spec: { Evaluation.HeldOut: > 0, Model.Personal.Count: 0 }, Succeeded: > 0 } =>
                EvaluatedDevices.Seen,
            _ => EvaluatedDevices.Population,
        };

    /// <summary>Returns the totals of the latest training round, including a sealed one, if the job has a curvature; otherwise null.</summary>
    public static RoundTotals? FindNewtonTotals(this FederatedJobState state)
    {
        if (Newton.VariantOf(state.Spec!) is not NewtonVariant.Plain)
            return null;

        return state.IsMeasuring() || state.Leaves.Count == 0
            ? state.Trained
            : LeafTotals.Totals(state.Round!.Round, state.Population, state.Leaves) with
            {
                Step = state.Succeeded + 1,
            };
    }
}
