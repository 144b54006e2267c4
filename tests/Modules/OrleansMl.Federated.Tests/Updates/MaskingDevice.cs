using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>A secure aggregation device that a test drives step by step. Retries while a silo or the database is unavailable.</summary>
/// <param name="number">From 1.</param>
/// <param name="change">Its update.</param>
/// <param name="identity">For the active mode.</param>
internal sealed class MaskingDevice(
    Func<ISecureSteps> steps,
    Func<IUpdateIntake> intake,
    RoundPlan round,
    long number,
    float[] change,
    IDeviceIdentity? identity = null
) : IDisposable
{
    private readonly SecureClient _client = new(
        SecureGroup.Of(round.Plan.Secure!, SecureStepNames.GroupOf(round, number), size: 0),
        number,
        identity
    );

    public long Number => number;

    public float[] Change => change;

    /// <summary>How much the update counts.</summary>
    public long Weight => Math.Min(10 * number, SharedNoise.MaxWeight(round.Plan));

    /// <summary>What it sends for the step that it prepared last.</summary>
    public byte[] Message { get; set; } = [];

    private TaskClaims Task =>
        new(round.Job, round.Round, round.Plan.Revision, number, DateTimeOffset.MaxValue);

    /// <summary>Waits for the previous step, fetches this step's input and builds the message.</summary>
    /// <exception cref="ConflictException">The device has no further part.</exception>
    public async Task PrepareAsync(SecureStep step)
    {
        if (step is SecureStep.Keys)
        {
            Message = _client.Keys();
            return;
        }
        ReadOnlyMemory<byte>? needed = null;
        while (needed is null)
            needed = await InsistAsync(() =>
                steps().WaitAsync(Task, NameOf(step), GrainCluster.Cancel)
            );
        Message = step switch
        {
            SecureStep.Shares => _client.Shares(needed.Value),
            SecureStep.Update => Mask(needed.Value),
            SecureStep.Consistency => _client.Consistency(needed.Value),
            _ => _client.Unmask(needed.Value),
        };
    }

    public Task<UpdateResponse> SendAsync(SecureStep step) =>
        InsistAsync(() =>
            step is SecureStep.Update
                ? intake()
                    .SubmitAsync(
                        Task,
                        new UpdateBody
                        {
                            Content = ArtifactId.Of(Message),
                            Bytes = Message.Length,
                            Data = Message,
                        },
                        GrainCluster.Cancel
                    )
                : steps().SendAsync(Task, NameOf(step), Message, GrainCluster.Cancel)
        );

    public void Dispose() => _client.Dispose();

    private byte[] Mask(ReadOnlyMemory<byte> needed)
    {
        var quantizer = RingQuantizer.Of(round.Plan.Secure!);
        var noise = SharedNoise.Levels(round.Plan.Privacy, quantizer, change.Length);
        return MaskedUpdate.Write(
            _client.Mask(needed, change, Weight, quantizer, noise),
            quantizer.RingBits
        );
    }

    private static string NameOf(SecureStep step) => step.ToString().ToLowerInvariant();

    private static async Task<T> InsistAsync<T>(Func<Task<T>> call)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (Exception error) when (GrainCluster.IsTransient(error))
            {
                await System.Threading.Tasks.Task.Delay(
                    TimeSpan.FromMilliseconds(50),
                    TimeProvider.System,
                    GrainCluster.Cancel
                );
            }
        }
    }
}
