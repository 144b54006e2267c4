using System.Runtime.InteropServices;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Rounds;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Updates;

/// <summary>Validates an update on the receiving silo, stores it if large, and forwards it to its leaf for acceptance.</summary>
internal sealed class UpdateIntake(
    IGrainFactory grains,
    RoundForms forms,
    FoldingService threads,
    IArtifactStore store,
    RoundFiles files,
    UpdateBuffers buffers,
    RoundCounts counts,
    DeviceNotes rejected,
    UpdateValidation trials,
    IOptions<FederatedOptions> options
) : IUpdateIntake
{
    /// <summary>The retry delay until the next buffered round opens.</summary>
    private static readonly TimeSpan BetweenBuffers = TimeSpan.FromSeconds(1);

    public async Task<UpdateResponse> SubmitAsync(
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var response = await TakeAsync(task, body, cancellationToken);
            if (response.Refusal is { } reason)
                counts.Rejected(task.Job, task.Round, reason);
            return response;
        }
        catch (Exception error) when (error is OrleansException or TimeoutException)
        {
            throw new UnavailableException(
                $"A silo that handles round {task.Round} of '{task.Job}' is unavailable; another silo will take over within seconds. Send the update again.",
                error
            );
        }
    }

    private async Task<UpdateResponse> TakeAsync(
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    )
    {
        var form = await forms.FindAsync(task.Job, task.Round, cancellationToken);
        var buffered = form?.Strategy.Name == FedBuff.Type;
        if (form is null || buffered)
        {
            var open = await forms.FindOpenAsync(task.Job, cancellationToken);
            if (open?.Strategy.Name == FedBuff.Type)
            {
                if (task.Round < open.Brief.Oldest)
                    return UpdateCheck.Reject(
                        UpdateRefusals.PlanOutdated,
                        $"The update is based on the weights of round {task.Round}, which are too old. The current round ({open.Plan.Round}) needs weights from round {open.Brief.Oldest} or later."
                    );
                form = open;
                buffered = true;
            }
        }
        if (form is null)
            return await HandleClosedRoundAsync(task, body, cancellationToken);
        var (metadata, rejection) = await CheckAsync(form, task, body, cancellationToken);
        if (metadata is null)
        {
            rejected.Add(task, rejection!.Refusal!, form.Brief.Spec.Screening.QuarantineAfter);
            return rejection;
        }
        var response = await CountAsync(form, task, body, metadata, cancellationToken);
        // The next buffered round will accept the retry.
        return buffered && response.Refusal == UpdateRefusals.RoundClosed
            ? throw new UnavailableException(
                $"Job '{task.Job}' is between two rounds and cannot accept updates right now; send the update again."
            )
            {
                RetryAfter = BetweenBuffers,
            }
            : response;
    }

    /// <summary>Handles an update for a closed round: a retry of an accepted update gets the same response, and any other is late.</summary>
    private Task<UpdateResponse> HandleClosedRoundAsync(
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    ) =>
        LeafOf(task.Job, task.Round, 0)
            .AcceptAsync(
                new UpdateEntry
                {
                    Job = task.Job,
                    BaseRound = task.Round,
                    Round = task.Round,
                    Device = task.Device,
                    Leaf = 0,
                    Content = body.Content,
                    Bytes = body.Bytes,
                    Facts = new UpdateMetadata { Examples = 0 },
                },
                cancellationToken
            );

    private async Task<(UpdateMetadata? Facts, UpdateResponse? Refusal)> CheckAsync(
        RoundForm form,
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    )
    {
        if (form.Plan.Plan.Secure is not null)
            return CheckMasked(form, body);
        UpdateFile file;
        try
        {
            file = body.File is null ? form.Open(body.Data) : form.Open(File.OpenHandle(body.File));
        }
        catch (InvalidDataException error)
        {
            return (
                null,
                UpdateCheck.Reject(
                    IsFile(body) ? UpdateRefusals.Shape : UpdateRefusals.Format,
                    error.Message
                )
            );
        }
        using (file)
        {
            try
            {
                using var last = await files.OpenLastStepAsync(form, cancellationToken);
                var checkResult = await threads.CheckAsync(form.Layout.Elements, () =>
                    UpdateCheck.Validate(form, task.Round, file, last)
                );
                if (checkResult.Facts is null || form.Brief.Spec.Screening.MaxLossRatio <= 0)
                    return checkResult;
                // This check runs last because it is by far the most expensive.
                var ratio = await trials.FindLossRatioAsync(form, file, cancellationToken);
                return await threads.CheckAsync(form.Layout.Elements, () =>
                    UpdateCheck.Validate(form, task.Round, file, last, ratio)
                );
            }
            catch (InvalidDataException error)
            {
                return (null, UpdateCheck.Reject(UpdateRefusals.Format, error.Message));
            }
        }
    }

    /// <summary>Validates a masked update's format; its values cannot be inspected.</summary>
    private static (UpdateMetadata? Facts, UpdateResponse? Refusal) CheckMasked(
        RoundForm form,
        UpdateBody body
    )
    {
        try
        {
            using var update = body.File is null
                ? MaskedSum.Open(form, body.Data)
                : MaskedSum.Open(form, File.OpenHandle(body.File));
            return (new UpdateMetadata { Examples = 0 }, null);
        }
        catch (InvalidDataException error)
        {
            return (
                null,
                UpdateCheck.Reject(
                    IsFile(body) ? UpdateRefusals.Shape : UpdateRefusals.Format,
                    error.Message
                )
            );
        }
    }

    /// <summary>Checks whether the body is a safetensors file.</summary>
    private static bool IsFile(UpdateBody body)
    {
        try
        {
            using var source = body.File is null
                ? SafetensorsSource.Of(body.Data)
                : SafetensorsSource.Open(body.File);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private async Task<UpdateResponse> CountAsync(
        RoundForm form,
        TaskClaims task,
        UpdateBody body,
        UpdateMetadata metadata,
        CancellationToken cancellationToken
    )
    {
        var leaf = RoundLeaves.Of(task.Device, form.Plan.Leaves);
        var inline = body.Bytes <= options.Value.InlineBytes;
        var entry = new UpdateEntry
        {
            Job = task.Job,
            BaseRound = task.Round,
            Round = form.Plan.Round,
            Device = task.Device,
            Leaf = leaf,
            Content = body.Content,
            Bytes = body.Bytes,
            // Copy: the gateway reuses its buffer after this call, and the leaf sums later.
            Inline =
                !inline ? default
                : body.File is null ? body.Data.ToArray()
                : await File.ReadAllBytesAsync(body.File, cancellationToken),
            Facts = metadata,
        };
        var offered = false;
        if (!inline)
        {
            if (await StoreAsync(body, cancellationToken) is { } rejection)
                return rejection;
            offered =
                !form.OneByOne
                && form.Plan.Plan.Secure is null
                && buffers.Offer(body.Content, body.Data);
        }
        try
        {
            return await LeafOf(task.Job, form.Plan.Round, leaf)
                .AcceptAsync(entry, cancellationToken);
        }
        finally
        {
            // Release the buffer if the leaf is remote or did not use it.
            if (offered)
                buffers.Take(body.Content)?.Dispose();
        }
    }

    private async Task<UpdateResponse?> StoreAsync(
        UpdateBody body,
        CancellationToken cancellationToken
    )
    {
        await using Stream content =
            body.File is not null ? File.OpenRead(body.File)
            : MemoryMarshal.TryGetArray(body.Data, out var array)
                ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
            : new MemoryStream(body.Data.ToArray(), writable: false);
        var stored = await store.PutAsync(content, cancellationToken);
        return stored.Id == body.Content
            ? null
            : UpdateCheck.Reject(
                UpdateRefusals.Checksum,
                $"The update's SHA-256 is {stored.Id}; expected {body.Content}."
            );
    }

    private IRoundLeafGrain LeafOf(string job, int round, int leaf) =>
        grains.GetGrain<IRoundLeafGrain>(RoundLeaves.Key(job, round, leaf));
}
