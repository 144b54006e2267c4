using System.Net;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>Sends a finished update. If the device is interrupted or offline, the update stays in the journal.</summary>
internal sealed class UpdateDelivery(DeviceConnection connection, DeviceSessionOptions options)
{
    private readonly DeviceMemory _memory = new(options.Store);
    private readonly RoundJournal? _journal = options.Journal;

    /// <summary>Returns the outcome for an error that ends only this round, or null for any other error.</summary>
    public static RoundOutcome? AsRejection(Exception error, string? job) =>
        error switch
        {
            SecureFailedException => new RoundOutcome
            {
                Job = job,
                Refusal = RoundOutcome.Unsafe,
                Reason = error.Message,
                RetryAfter = DeviceWaits.DrawPause(),
            },
            OrleansMlException
            {
                Status: HttpStatusCode.Conflict
                    or HttpStatusCode.UnprocessableEntity
                    or HttpStatusCode.Forbidden
            } e when !DeviceErrors.IsForgotten(e) => new RoundOutcome
            {
                Job = job,
                Refusal = e.Reason ?? e.Code,
                Reason = e.Message,
                RetryAfter = DeviceWaits.Jittered(e.RetryAfter ?? DeviceWaits.Pause),
            },
            _ => null,
        };

    public async Task<RoundOutcome> SendAsync(
        PendingUpdate update,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var round = update.Task.Plan!.Secure is null
                ? await SendPlainAsync(update, cancellationToken)
                : await new SecureTurn(connection, update, _journal, options.Identity).SendAsync(
                    cancellationToken
                );
            foreach (var (name, content) in update.State)
            {
                var key = name is DeviceMemory.Lineage ? update.Lineage : update.Task.Job;
                await _memory.WriteFileAsync(name, key!, content, cancellationToken);
            }

            await ForgetAsync();
            return new RoundOutcome
            {
                Job = update.Task.Job,
                Round = round,
                Model = update.Model,
                Skipped = update.Skipped?.Counts.Values.Sum() ?? 0,
                Warnings = update.Skipped?.Warnings ?? [],
            };
        }
        catch (Exception error)
            when (error is not (OperationCanceledException or IOException)
                && !DeviceSession.IsTemporary(error)
            )
        {
            if (error is not OrleansMlException response || DeviceErrors.IsFinal(response))
                await ForgetAsync();
            if (AsRejection(error, update.Task.Job) is { } outcome)
                return outcome;
            throw;
        }
    }

    private async Task<int> SendPlainAsync(
        PendingUpdate update,
        CancellationToken cancellationToken
    )
    {
        if (_journal is not null)
            await _journal.SaveAsync(update);
        var response = await connection.SendUpdateAsync(
            update.Task.Task!,
            update.File!,
            isResumable: _journal is not null,
            cancellationToken
        );
        return response.Round;
    }

    private Task ForgetAsync() => _journal?.ClearAsync() ?? Task.CompletedTask;
}
