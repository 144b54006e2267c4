using System.Threading.Channels;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>What a worker needs of the cluster while it trains: other slots, or events. It is answered one message after the other.</summary>
internal abstract partial class WorkerPartner(
    SupervisorServices services,
    AttemptAssignment assignment
) : IAsyncDisposable
{
    private readonly Channel<WorkerMessage> _heard = Channel.CreateUnbounded<WorkerMessage>();
    private readonly ILogger _logger = services.Logger;

    /// <summary>What it works with.</summary>
    protected SupervisorServices Services => services;

    /// <summary>The attempt.</summary>
    protected AttemptAssignment Assignment => assignment;

    /// <summary>Whether a message is for it; it is then taken care of.</summary>
    public bool Hear(WorkerMessage message) => IsForMe(message) && _heard.Writer.TryWrite(message);

    /// <summary>Answers the worker until cancelled; never throws.</summary>
    /// <param name="channel">The way to the worker.</param>
    /// <param name="kill">Ends a worker that would wait for ever, as the cluster can't be reached.</param>
    public async Task RunAsync(
        WorkerChannel channel,
        Action<AttemptVerdict> kill,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var message in _heard.Reader.ReadAllAsync(cancellationToken))
                await AnswerAsync(message, channel, cancellationToken);
        }
        catch (Exception e)
        {
            if (cancellationToken.IsCancellationRequested)
                return;
            LogUnreachable(e, assignment.Run, assignment.Attempt);
            kill(new AttemptVerdict(OutcomeOf(e), e.Message));
        }
    }

    public abstract ValueTask DisposeAsync();

    /// <summary>What it means for the attempt that something could not be answered. Nothing is wrong with the training: another attempt goes on from the last checkpoint.</summary>
    protected virtual AttemptOutcome OutcomeOf(Exception error) => AttemptOutcome.HandedOver;

    /// <summary>Whether a message is for it.</summary>
    protected abstract bool IsForMe(WorkerMessage message);

    /// <summary>Does what a message asks for.</summary>
    protected abstract Task AnswerAsync(
        WorkerMessage message,
        WorkerChannel channel,
        CancellationToken cancellationToken
    );

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run}, attempt {Attempt}: cluster resources that its worker needs are unreachable"
    )]
    protected partial void LogUnreachable(Exception exception, TrainingRunId run, int attempt);
}
