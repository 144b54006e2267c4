using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Gets an enrolment token for a simulation's devices on a cluster with API keys.</summary>
internal static class SimulationEnrolment
{
    // Devices need the token only to register.
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    /// <summary>Creates a token for the job's project. Returns null if that is denied but the devices can register without one.</summary>
    /// <exception cref="OrleansMlException">The devices need a token, and the API key may not create one.</exception>
    public static async Task<string?> CreateAsync(
        CliSession session,
        SimulationSpec spec,
        string job,
        byte[] secret
    )
    {
        try
        {
            return await CreateForProjectAsync(session, job);
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.Forbidden)
        {
            await RequireRegistrationAsync(session, spec, secret, error);
            return null;
        }
    }

    private static async Task<string> CreateForProjectAsync(CliSession session, string job)
    {
        var dot = job.IndexOf('.', StringComparison.Ordinal);
        try
        {
            return await InProjectAsync(dot > 0 ? job[..dot] : ProjectSnapshot.DefaultName);
        }
        catch (OrleansMlException error) when (dot > 0 && error.Status is HttpStatusCode.NotFound)
        {
            // The prefix is not the name of a project.
            return await InProjectAsync(ProjectSnapshot.DefaultName);
        }

        Task<string> InProjectAsync(string project) =>
            session.Client.Federated.CreateEnrolmentTokenAsync(
                Lifetime,
                project,
                labels: null,
                session.Stopping
            );
    }

    /// <summary>Registers the first device without a token, which works if it is already known or registration is open.</summary>
    private static async Task RequireRegistrationAsync(
        CliSession session,
        SimulationSpec spec,
        byte[] secret,
        OrleansMlException denial
    )
    {
        var store = await SimulatedPopulation.CreateStoreAsync(secret, 0, session.Stopping);
        try
        {
            await session.Client.Federated.OpenDeviceAsync(
                new DeviceSessionOptions { Store = store, Labels = spec.Labels },
                session.Stopping
            );
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.Unauthorized)
        {
            throw new OrleansMlException(
                denial.Status,
                denial.Code,
                "The simulated devices need an enrolment token, but your API key lacks the Operate permission to create one. Ask an operator for a token, and pass it with --enrolment.",
                innerException: error
            );
        }
    }
}
