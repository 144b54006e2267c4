using System.Threading.Channels;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>Serves a worker's requests to the cluster during training, for other slots or for events. Handles one message at a time.</summary>
internal abstract partial class WorkerPartner(
    SupervisorServices services,
    AttemptAssignment assignment
) : IAsyncDisposable
{
    private readonly Channel<WorkerMessage> _inbox = Channel.CreateUnbounded<WorkerMessage>();
    private readonly ILogger _logger = services.Logger;

    protected SupervisorServices Services => services;

    protected AttemptAssignment Assignment => assignment;

    /// <summary>Queues a message if this partner handles it, and returns whether it did.</summary>
    public bool TryEnqueue(WorkerMessage message) =>
        CanHandle(message) && _inbox.Writer.TryWrite(message);

    /// <summary>Handles the worker's messages until cancelled. Never throws.</summary>
    /// <param name="kill">Kills a worker that would otherwise wait forever for an unreachable cluster.</param>
    public async Task RunAsync(
        WorkerChannel channel,
        Action<AttemptVerdict> kill,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var message in _inbox.Reader.ReadAllAsync(cancellationToken))
                await HandleAsync(message, channel, cancellationToken);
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

    /// <summary>Maps a failed request to the attempt's outcome. By default training is not at fault, and another attempt resumes from the last checkpoint.</summary>
    protected virtual AttemptOutcome OutcomeOf(Exception error) => AttemptOutcome.HandedOver;

    /// <summary>Checks whether this partner handles a message.</summary>
    protected abstract bool CanHandle(WorkerMessage message);

    /// <summary>Handles a message.</summary>
    protected abstract Task HandleAsync(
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
