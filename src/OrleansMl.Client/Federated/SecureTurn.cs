using System.Net;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>
/// Runs the steps of secure aggregation on a device. The secrets and the server's responses are saved before each message is sent, so the
/// server cannot make a restarted device answer a step in two ways. Without a journal, a restarted device drops out of the round.
/// </summary>
internal sealed class SecureTurn(
    DeviceConnection connection,
    PendingUpdate update,
    RoundJournal? journal,
    Func<long, IDeviceIdentity>? identity
)
{
    private readonly string _task = update.Task.Task!;
    private readonly DevicePlan _plan = update.Task.Plan!;

    private bool IsActive => _plan.Secure!.Mode is SecureMode.Active;

    /// <summary>Masks the update, sends it, and helps to unmask the sum. Returns the round that accepted the update.</summary>
    /// <exception cref="SecureFailedException">
    /// The device aborted: too few other devices remain to hide its update, or the server requested data that the protocol forbids
    /// revealing.
    /// </exception>
    public async Task<int> SendAsync(CancellationToken cancellationToken)
    {
        using var client = OpenClient();
        if (update.Unmasked is not null)
        {
            await SaveAsync(client);
            await connection.SendStepAsync(_task, "keys", client.Keys(), cancellationToken);
            await RespondAsync(client, "shares", client.Shares, cancellationToken);
            var neighbours = await connection.GetStepAsync(_task, "update", cancellationToken);
            update.File = Mask(client, neighbours);
            update.Unmasked = null;
            await SaveAsync(client);
        }

        if (update.AcceptedIn is null)
        {
            var response = await connection.SendUpdateAsync(
                _task,
                update.File!,
                isResumable: journal is not null,
                cancellationToken
            );
            update.AcceptedIn = response.Round;
            update.File = null;
            await SaveAsync(client);
        }

        try
        {
            if (IsActive)
                await RespondAsync(client, "consistency", client.Consistency, cancellationToken);
            await RespondAsync(client, "unmask", client.Unmask, cancellationToken);
        }
        catch (OrleansMlException e) when (e.Status is HttpStatusCode.Conflict)
        {
            // The round ended without this device's shares.
        }
        return update.AcceptedIn.Value;
    }

    private SecureClient OpenClient()
    {
        var name = update.Task.Group
            ?? throw new InvalidDataException(
                "The gateway did not assign this device to a group for secure aggregation."
            );
        // Only the server needs the group's size.
        var group = SecureGroup.Of(_plan.Secure!, name, size: 0);
        var device = update.Task.Device ?? connection.Number;
        var certified = IsActive ? identity?.Invoke(device) : null;
        return update.Secrets is null
            ? new SecureClient(group, device, certified)
            : SecureClient.Restore(group, device, update.Secrets, certified);
    }

    private byte[] Mask(SecureClient client, byte[] neighbours)
    {
        var values = MemoryMarshal.Cast<byte, float>(update.Unmasked.AsSpan());
        var quantizer = RingQuantizer.Of(_plan.Secure!);
        var ring = client.Mask(
            neighbours,
            values,
            Math.Min(update.Examples, SharedNoise.MaxWeight(_plan)),
            quantizer,
            SharedNoise.Levels(_plan.Privacy, quantizer, values.Length)
        );
        return MaskedUpdate.Write(ring, quantizer.RingBits);
    }

    private async Task RespondAsync(
        SecureClient client,
        string step,
        Func<ReadOnlyMemory<byte>, byte[]> respond,
        CancellationToken cancellationToken
    )
    {
        var message = respond(await connection.GetStepAsync(_task, step, cancellationToken));
        await SaveAsync(client);
        await connection.SendStepAsync(_task, step, message, cancellationToken);
    }

    private async Task SaveAsync(SecureClient client)
    {
        if (journal is null)
            return;

        update.Secrets = client.Save();
        await journal.SaveAsync(update);
    }
}
