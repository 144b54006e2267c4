using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections;

namespace OrleansMl.Services.Scoring;

/// <summary>Hands a job's results to the writer for its connection.</summary>
public sealed class ScoreDelivery(
    IConnections connections,
    IEnumerable<IScoreWriter> writers,
    TimeProvider time
)
{
    // Spreads a job's attempts over the time that a server needs to restart.
    private static readonly TimeSpan OutagePause = TimeSpan.FromSeconds(5);

    /// <summary>Checks that a job or schedule may be stored with a destination, without contacting the server.</summary>
    public void Require(string owner, ScoringDestination? destination)
    {
        if (destination is null)
            return;

        ScoringDestinations.Check(
            destination,
            connections.Require(owner, destination.Connection, forWriting: true).Type
        );
    }

    /// <inheritdoc cref="IScoreWriter.CheckAsync"/>
    public async Task CheckAsync(
        string job,
        ScoringDestination destination,
        IReadOnlyList<DatasetColumn> result,
        CancellationToken cancellationToken
    )
    {
        var (connection, writer) = await ResolveAsync(job, destination, cancellationToken);
        var columns = ScoringDestinations.SelectColumns(destination, result);
        await RetryableAsync(
            writer.CheckAsync(connection, destination, columns, cancellationToken),
            cancellationToken
        );
    }

    /// <inheritdoc cref="IScoreWriter.WriteAsync"/>
    public async Task WriteAsync(
        string job,
        ScoringDestination destination,
        DatasetManifest scores,
        RejectedRows? rejected,
        Func<Task> requireCurrent,
        CancellationToken cancellationToken
    )
    {
        var (connection, writer) = await ResolveAsync(job, destination, cancellationToken);
        var selected = scores with
        {
            Schema = ScoringDestinations.SelectColumns(destination, scores.Schema),
        };
        await RetryableAsync(
            writer.WriteAsync(
                connection,
                destination,
                selected,
                rejected,
                requireCurrent,
                cancellationToken
            ),
            cancellationToken
        );
    }

    // Connections report an outage as a conflict, which would end the job without another attempt. The pause keeps it from using up the attempts.
    private async Task RetryableAsync(Task call, CancellationToken cancellationToken)
    {
        try
        {
            await call;
        }
        catch (Exception error) when (error is ConflictException or UnavailableException)
        {
            await Task.Delay(OutagePause, time, cancellationToken);
            throw new UnavailableException(error.Message, error);
        }
    }

    private async Task<(ResolvedConnection, IScoreWriter)> ResolveAsync(
        string job,
        ScoringDestination destination,
        CancellationToken cancellationToken
    )
    {
        var connection = await connections.ResolveAsync(
            job,
            destination.Connection,
            forWriting: true,
            cancellationToken
        );
        ScoringDestinations.Check(destination, connection.Type);
        return (connection, writers.First(writer => writer.Supports(connection.Type)));
    }
}
