using System.Collections.Concurrent;
using System.Globalization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Instant round work. The next weights' ID is derived from all inputs, so equal IDs mean equal rounds.</summary>
internal sealed class ScriptedWork(Func<IGrainFactory> grains) : IRoundWork
{
    /// <summary>What devices share.</summary>
    public static DevicePlanModel Model { get; } =
        new() { Tensors = [new DeviceTensor { Name = "w", Shape = [2] }] };

    /// <summary>Rounds that were asked for, in order.</summary>
    public ConcurrentQueue<CombineRound> Asked { get; } = new();

    /// <summary>The accuracy of a round's weights, where it is to be scored.</summary>
    public Func<int, double> Accuracy { get; set; } = static _ => 0.5;

    /// <summary>Returns the error to report for a round instead of its result, if any. A job repeats its request while a report is delayed.</summary>
    public Func<int, (string Error, bool MayRetry)?> FailureOf { get; set; } = static _ => null;

    /// <summary>While set, requests get no response, as from a dead silo.</summary>
    public bool Silent { get; set; }

    public ConcurrentQueue<string> Abandoned { get; } = new();

    public static ArtifactId Artifact(string name) =>
        ArtifactId.Of(System.Text.Encoding.UTF8.GetBytes(name));

    public void Prepare(PreparationSpec request) => Report(request.Job, 0, job => job.PreparedAsync(
                new PreparedModel
                {
                    Start = request.Spec.Model.Start!.Value,
                    Base = Artifact("first weights"),
                    BaseBytes = 100,
                    Layout = Artifact("layout"),
                    Model = Model,
                    Elements = 2,
                },
                CancellationToken.None
            ));

    public void Combine(CombineRound request)
    {
        if (request.Made is { } made)
        {
            Report(request.Round.Job, request.Round.Round, job =>
                job.CombinedAsync(
                    request.Round.Round,
                    made with
                    {
                        Onnx = Artifact($"onnx {made.Base}"),
                    },
                    CancellationToken.None
                )
            );
            return;
        }
        Asked.Enqueue(request);
        var next = Artifact(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{request.Round.Base} {request.ServerState} {string.Join(' ', request.Leaves.Select(leaf => leaf.Sum))}"
            )
        );
        Report(request.Round.Job, request.Round.Round, job => job.CombinedAsync(
                request.Round.Round,
                new CombinedRound
                {
                    Updates = request.Leaves.Sum(leaf => leaf.Updates),
                    Base = next,
                    ServerState = Artifact($"state {next}"),
                    Onnx = request.Register ? Artifact($"onnx {next}") : null,
                    Evaluations = request.Evaluate ? [Score(request.Round.Round)] : [],
                },
                CancellationToken.None
            ));
    }

    public void Abandon(string job) => Abandoned.Enqueue(job);

    private Evaluation Score(int round) =>
        new()
        {
            Split = "test",
            Examples = 100,
            Metrics = new Dictionary<string, double> { ["accuracy"] = Accuracy(round) },
        };

    private void Report(string job, int round, Func<IFederatedRounds, Task> result)
    {
        if (Silent)
            return;
        var rounds = grains().GetGrain<IFederatedRounds>(job);
        var planned = FailureOf(round);
        _ = Task.Run(
            async () =>
            {
                try
                {
                    await (
                        planned is { } failure
                            ? rounds.RoundWorkFailedAsync(
                                round,
                                failure.Error,
                                failure.MayRetry,
                                CancellationToken.None
                            )
                            : result(rounds)
                    );
                }
                catch (Exception error)
                {
                    // As in production, the job requests it again if the report is lost.
                    Lost = error;
                }
            },
            CancellationToken.None
        );
    }

    /// <summary>The newest report that could not be delivered.</summary>
    public Exception? Lost { get; private set; }
}
