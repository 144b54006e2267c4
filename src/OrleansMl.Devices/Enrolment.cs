using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;

namespace OrleansMl.Devices;

/// <summary>A device's membership of the cluster. Thread-safe.</summary>
internal sealed class Enrolment(
    GatewayTransport transport,
    DeviceFolder folder,
    DeviceOptions options
) : IDisposable
{
    private readonly Gate _enrolling = new();

    /// <summary>The session, or null if the next call must register.</summary>
    public DeviceSession? Session { get; set; }

    /// <summary>Runs a call unless the device was forgotten, and erases the device's state if it was.</summary>
    public async Task<T> GuardAsync<T>(Func<Task<T>> call)
    {
        OrleansMlException? rejection = null;
        try
        {
            if (!folder.IsForgotten)
                return await call();
        }
        catch (OrleansMlException error) when (DeviceErrors.IsForgotten(error))
        {
            rejection = error;
        }

        await EraseAsync();
        throw new OrleansMlException(
            HttpStatusCode.Forbidden,
            UpdateRefusals.NotSelected,
            "This device was forgotten, and has erased its state. EnrolAgainAsync lets it take part again.",
            innerException: rejection
        )
        {
            Reason = DeviceRejectedException.ForgottenReason,
        };
    }

    public async Task<DeviceSession> ConnectAsync(CancellationToken cancellationToken)
    {
        using var _ = await _enrolling.EnterAsync(cancellationToken);
        return Session ??= await OpenAsync(rejoins: false, cancellationToken);
    }

    public async Task<long> RejoinAsync(CancellationToken cancellationToken)
    {
        using var _ = await _enrolling.EnterAsync(cancellationToken);
        if (folder.IsForgotten)
            await EraseAsync();

        var session = await OpenAsync(rejoins: true, cancellationToken);
        folder.Delete(DeviceFolder.ForgottenEntry);
        Session = session;
        return session.Device;
    }

    public async Task<string?> ForgetAsync(CancellationToken cancellationToken)
    {
        string? warning = null;
        try
        {
            if (!folder.IsForgotten)
            {
                var session = await ConnectAsync(cancellationToken);
                warning = (await session.Connection.ForgetAsync(cancellationToken)).Warning;
            }
        }
        catch (OrleansMlException error) when (DeviceErrors.IsForgotten(error))
        {
            // An earlier request has succeeded.
        }
        await EraseAsync();
        return warning;
    }

    public void Dispose() => _enrolling.Dispose();

    private Task EraseAsync()
    {
        Session = null;
        return folder.EraseAsync();
    }

    private Task<DeviceSession> OpenAsync(bool rejoins, CancellationToken cancellationToken) =>
        DeviceSession.OpenAsync(
            transport,
            new DeviceSessionOptions
            {
                Store = folder.Store,
                Labels = options.Labels,
                EnrolmentToken = options.EnrolmentToken,
                Attestation = options.Attestation,
                Identity = options.Identity,
                RunsGraphs = true,
                Rejoins = rejoins,
            },
            cancellationToken
        );
}
