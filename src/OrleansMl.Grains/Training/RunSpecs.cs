using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Models;
using OrleansMl.Grains.Models;

namespace OrleansMl.Grains.Training;

/// <summary>Validates and compares training run specs.</summary>
internal static class RunSpecs
{
    private const int MaxNameLength = 200;
    private const int MaxCount = 100;
    private const int MaxLabels = 32;

    /// <exception cref="InvalidInputException">The id or the spec is invalid.</exception>
    public static void Check(string run, TrainingRunSpec spec, int maxConfigLength)
    {
        if (!ResourceName.IsValid(run))
            throw new InvalidInputException(
                $"'{run}' is not a valid run id: expected 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );

        Require(
            spec.Config.Length is > 0 && spec.Config.Length <= maxConfigLength,
            $"config: expected 1 to {maxConfigLength} characters of YAML, got {spec.Config.Length}"
        );
        Require(
            spec.Name.Length <= MaxNameLength,
            $"name: expected at most {MaxNameLength} characters, got {spec.Name.Length}"
        );
        Require(
            ResourceName.IsValid(spec.Model),
            $"model: '{spec.Model}' is not a model name: expected lower-case letters, digits, '.', '_' and '-'"
        );
        Require(
            ResourceName.IsValid(spec.Dataset.Name) && spec.Dataset.Version >= 1,
            $"dataset: expected name@version, got '{spec.Dataset}'"
        );
        Require(
            spec.Accelerator is "auto" or "cpu" or "cuda",
            $"accelerator: expected auto, cpu or cuda, got '{spec.Accelerator}'"
        );
        Require(
            spec.MaxAttempts is >= 1 and <= MaxCount,
            $"max attempts: expected 1 to {MaxCount}, got {spec.MaxAttempts}"
        );
        Require(
            spec.KeepCheckpoints is >= 1 and <= MaxCount,
            $"checkpoints kept: expected 1 to {MaxCount}, got {spec.KeepCheckpoints}"
        );
        Require(
            spec.RequiredLabels.Count <= MaxLabels,
            $"required labels: expected at most {MaxLabels}, got {spec.RequiredLabels.Count}"
        );
        Require(
            Math.Abs(spec.Priority) <= WorkSpec.MaxPriority,
            $"priority: expected -{WorkSpec.MaxPriority} to {WorkSpec.MaxPriority}, got {spec.Priority}"
        );

        ModelChecks.CheckAlias(spec.PromotionAlias);
        PromotionPolicy.Parse(spec.PromotionRules);

        void Require(bool condition, string problem)
        {
            if (!condition)
                throw new InvalidInputException($"run '{run}', {problem}.");
        }
    }

    /// <summary>Returns whether a submission repeats that of a run. An online run may have changed its spec since.</summary>
    public static bool AreSame(TrainingRunSpec run, TrainingRunSpec submitted) =>
        run.SubmittedConfig == (submitted.SubmittedConfig ?? submitted.Config)
        || AreEqual(run, submitted);

    private static bool AreEqual(TrainingRunSpec one, TrainingRunSpec other) =>
        one.Config == other.Config
        && one.Name == other.Name
        && one.Model == other.Model
        && one.Dataset == other.Dataset
        && one.Start == other.Start
        && one.Workers == other.Workers
        && one.Accelerator == other.Accelerator
        && one.MaxAttempts == other.MaxAttempts
        && one.PromotionRules.SequenceEqual(other.PromotionRules)
        && one.PromotionAlias == other.PromotionAlias
        && one.KeepCheckpoints == other.KeepCheckpoints
        && one.RequiredLabels.Count == other.RequiredLabels.Count
        && one.RequiredLabels.All(label =>
            other.RequiredLabels.TryGetValue(label.Key, out var value) && value == label.Value
        );
}
