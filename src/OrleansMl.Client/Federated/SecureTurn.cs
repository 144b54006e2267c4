using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Secure;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>
/// Runs the steps of secure aggregation on a device. The round's secrets are kept only in memory. If the app closes, the device
/// drops out of the round, and the server cannot make it repeat a step with the same secrets.
/// </summary>
internal sealed class SecureTurn(
    DeviceConnection connection,
    CheckInAnswer task,
    Func<long, IDeviceIdentity>? identity
)
{
    private readonly string _task = task.Task!;
    private readonly SecureSpec _spec = task.Plan!.Secure!;
    private readonly string? _group = task.Group;

    /// <summary>Masks the update, sends it, and helps to unmask the sum.</summary>
    /// <exception cref="SecureFailedException">
    /// The device aborted: too few other devices remain to hide its update, or the server requested data that the protocol forbids
    /// revealing.
    /// </exception>
    public async Task<UpdateAnswer> SendAsync(
        RoundWork work,
        LocalUpdate told,
        CancellationToken cancellationToken
    )
    {
        var active = _spec.Mode is SecureMode.Active;
        using var client = new SecureClient(
            SecureGroup.Of(
                _spec,
                _group
                    ?? throw new InvalidDataException(
                        "The gateway did not assign this device to a group for secure aggregation."
                    ),
                // The server's alone.
                size: 0
            ),
            connection.Number,
            active ? identity?.Invoke(connection.Number) : null
        );
        await connection.SendStepAsync(_task, "keys", client.Keys(), cancellationToken);
        await AnswerAsync("shares", client.Shares, cancellationToken);
        var answer = await connection.GetStepAsync(_task, "update", cancellationToken);
        var update = work.Mask(client, answer, told);
        var counted = await connection.SendUpdateAsync(_task, update, cancellationToken);
        try
        {
            if (active)
                await AnswerAsync("consistency", client.Consistency, cancellationToken);
            await AnswerAsync("unmask", client.Unmask, cancellationToken);
        }
        catch (OrleansMlException e) when (e.Code == UpdateRefusals.RoundClosed)
        {
            // Enough others had helped before.
            return counted;
        }
        return counted;
    }

    private async Task AnswerAsync(
        string step,
        Func<ReadOnlyMemory<byte>, byte[]> make,
        CancellationToken cancellationToken
    )
    {
        var needed = await connection.GetStepAsync(_task, step, cancellationToken);
        await connection.SendStepAsync(_task, step, make(needed), cancellationToken);
    }
}
