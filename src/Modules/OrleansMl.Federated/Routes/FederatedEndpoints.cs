using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Protocol;
using OrleansMl.Federated.Publishing;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Routes;

/// <summary>Federated learning endpoints: the device protocol at <c>/fl/v1</c> and the operator API at <c>/api/v1/federated</c>.</summary>
internal static class FederatedEndpoints
{
    /// <summary>Registers the routes' services, except Core's ports <see cref="IDeviceRegistry"/>, <see cref="IUpdateIntake"/> and <see cref="IStepCounts"/>.</summary>
    public static void Add(IServiceCollection services)
    {
        services.AddOptions<DeviceOptions>().ValidateOnStart();
        services.AddSingleton<IValidateOptions<DeviceOptions>>(
            new OptionsCheck<DeviceOptions>($"{DeviceOptions.Section}:")
        );
        services.AddSingleton<DeviceTokens>();
        services.AddSingleton<DeviceRates>();
        services.AddSingleton<DeviceSelector>();
        services.AddSingleton<IOfferSink>(provider =>
            provider.GetRequiredService<DeviceSelector>()
        );
        services.AddSingleton<DeviceRecognition>();
        services.AddSingleton<BarredDevices>();
        services.AddSingleton<DeviceAccess>();
        services.AddSingleton<DeviceRegistrar>();
        services.AddSingleton<DeviceTasks>();
        services.AddSingleton<FederatedMetrics>();
        services.AddSingleton<CheckInEndpoint>();
        services.AddSingleton<WeightsDeltas>();
        services.AddSingleton<WeightsEndpoint>();
        services.AddSingleton<DeviceModels>();
        services.TryAddSingleton<DevicePublications>();
        services.AddSingleton<DeviceCheckIns>();
        services.AddSingleton<SecureStepRelay>();
        services.AddSingleton<StepEndpoint>();
        services.AddSingleton<UpdateSpool>();
        services.AddSingleton<UpdateReceiver>();
        services.AddSingleton<UpdateEndpoint>();
        services.AddSingleton<DeviceOperations>();
        services.AddSingleton<IRelayedDevices, RelayedDevices>();
        services.TryAddSingleton<FederatedSubmission>();
        services.AddSingleton<FederatedEvents>();
        services.AddSingleton<SimulationEndpoint>();
    }
}
