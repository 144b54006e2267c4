using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Grains.Training;

/// <summary>Decides which checkpoints a run keeps, and which one an attempt resumes from.</summary>
internal static class RunCheckpoints
{
    public static CheckpointReference Parse(string run, string json)
    {
        var checkpoint = JsonSerializer.Deserialize<CheckpointReference>(
            json,
            ContractsJson.Options
        )!;
        if (checkpoint.Step < 1 || checkpoint.Bytes < 1)
            throw new InvalidInputException(
                $"run '{run}': a checkpoint's step and size must both be at least 1, but the step is {checkpoint.Step} and the size is {checkpoint.Bytes} bytes."
            );
        return checkpoint;
    }

    public static bool Contains(TrainingRunState state, CheckpointReference checkpoint) =>
        state.Checkpoints.Any(kept =>
            kept.Reference.Artifact == checkpoint.Artifact && kept.Reference.Step == checkpoint.Step
        );

    /// <summary>Adds a checkpoint, and marks as dropped those that it supersedes or that exceed the run's limit.</summary>
    public static TrainingRunState Add(
        TrainingRunState state,
        CheckpointReference checkpoint,
        double elapsedSeconds,
        bool areDroppedRemoved,
        DateTimeOffset now
    )
    {
        var keep = state
            .Checkpoints.Where(kept => kept.Reference.Step < checkpoint.Step)
            .Append(
                new KeptCheckpoint
                {
                    Reference = checkpoint with { CreatedAt = now },
                    TrainingSeconds = elapsedSeconds,
                }
            )
            .TakeLast(state.Spec!.KeepCheckpoints)
            .ToList();
        var dropped = state
            .Checkpoints.Select(kept => kept.Reference.Artifact)
            .Concat(areDroppedRemoved ? [] : state.Dropped)
            .Except(keep.Select(kept => kept.Reference.Artifact))
            .ToList();
        return state with { Checkpoints = keep, Dropped = dropped };
    }

    public static AttemptAssignment CreateAssignment(
        TrainingRunId run,
        TrainingRunState state,
        DatasetManifest dataset,
        DatasetManifest? openRows
    )
    {
        // A retry under the same lease must receive the same assignment, including the checkpoint that the attempt started from.
        var fromStep = state.Attempts is [.., var attempt] ? attempt.FromStep : 0;
        var newest = state.Checkpoints is [.., var last] ? last : null;
        var resume =
            fromStep == 0
                ? null
                : state.Checkpoints.FirstOrDefault(kept => kept.Reference.Step == fromStep)
                    ?? newest;

        return new AttemptAssignment
        {
            Run = run,
            Attempt = state.Attempt,
            Spec = state.Spec!,
            Dataset = dataset,
            OpenRows = openRows,
            ResumeFrom = resume?.Reference,
            TrainingSecondsBefore = resume?.TrainingSeconds ?? 0,
        };
    }
}
