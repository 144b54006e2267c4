using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Platform;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Guards the first use of LibTorch, which an application can leave out. TorchSharp loads it on the first call of <c>torch</c>, and without
/// it would fail in a type initializer, with advice that does not apply here.
/// </summary>
internal static class LibTorch
{
    public static bool IsInstalled { get; } =
        LibTorchInstallation.SelectedFolder is not null
        || NativeLibraries.Find("*torch_cpu.*") is not null;

    /// <summary>Throws if the worker has no LibTorch. This does not load it.</summary>
    /// <param name="reason">A clause that says why the job needs it.</param>
    /// <exception cref="InvalidInputException">It is missing. Another attempt would not help, so the job is not retried.</exception>
    public static void Require(string reason)
    {
        if (!IsInstalled)
            throw new InvalidInputException(
                $"LibTorch is needed because {reason}, but this silo's worker does not include it. Only boosted trees and linear models train without it. Remove OrleansMlIncludeLibTorch=false from the application's project, or set Workers:LibTorch."
            )
            {
                Cause = ErrorCauses.MissingLibTorch,
            };
    }

    /// <summary>Throws if a plan needs LibTorch and the worker has none.</summary>
    /// <inheritdoc cref="Require(string)" path="/exception"/>
    public static void RequireFor(TrainingPlan plan)
    {
        if (plan.GetModels().FirstOrDefault(model => model.Plan.NeedsTorch()) is not { } first)
            return;

        var description = first.Plan.Family.Traits.Description;
        Require(
            plan switch
            {
                { Privacy: not null } => "differentially private training uses gradient descent",
                { Online: not null } => "online training uses gradient descent",
                { Members.Count: > 0 } => $"a member of the ensemble is {description}",
                _ => $"the model is {description}",
            }
        );
    }

    /// <summary>Loads LibTorch, and sets the number of threads that it computes with.</summary>
    /// <inheritdoc cref="Require(string)"/>
    public static void Start(string reason, int threads)
    {
        Require(reason);
        torch.set_num_threads(threads);
    }
}
