using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <inheritdoc cref="ISecureSteps"/>
internal sealed class SecureSteps(IGrainFactory grains, RoundForms forms) : ISecureSteps
{
    public Task<UpdateResponse> SendAsync(
        TaskClaims task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            task,
            leaf =>
                // Copy: the gateway reuses its buffer after this call, and the leaf retains the message.
                leaf.StepAsync((int)Parse(step), task.Device, message.ToArray(), cancellationToken),
            over => UpdateCheck.Reject(UpdateRefusals.RoundClosed, over),
            cancellationToken
        );

    public Task<ReadOnlyMemory<byte>?> WaitAsync(
        TaskClaims task,
        string step,
        CancellationToken cancellationToken
    ) =>
        CallAsync<ReadOnlyMemory<byte>?>(
            task,
            async leaf =>
                await leaf.WaitStepAsync((int)Parse(step), task.Device, cancellationToken)
                    is { } answer
                    ? answer
                    // Without the cast, null would convert to empty memory.
                    : (ReadOnlyMemory<byte>?)null,
            static over => throw new ConflictException(over),
            cancellationToken
        );

    private async Task<T> CallAsync<T>(
        TaskClaims task,
        Func<IRoundLeafGrain, Task<T>> call,
        Func<string, T> whenOver,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (await forms.FindAsync(task.Job, task.Round, cancellationToken) is not { } form)
                return whenOver($"Round {task.Round} of '{task.Job}' has ended.");
            var leaf = RoundLeaves.Of(task.Device, form.Plan.Leaves);
            return await call(
                grains.GetGrain<IRoundLeafGrain>(RoundLeaves.Key(task.Job, task.Round, leaf))
            );
        }
        catch (Exception error) when (error is OrleansException or TimeoutException)
        {
            throw new UnavailableException(
                $"A silo that handles round {task.Round} of '{task.Job}' is unavailable; another silo will take over within seconds. Retry the request.",
                error
            );
        }
    }

    // The SecureStepNames values match the enum's names.
    private static SecureStep Parse(string step) => Enum.Parse<SecureStep>(step, ignoreCase: true);
}
