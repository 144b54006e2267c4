namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>The entrances of the <see cref="AccessTable"/> by which a backend acts as one of its devices.</summary>
internal static class RelayedDeviceAccess
{
    public const string Methods = """
        IFederatedClientGrain.EnrolAsync
        IFederatedClientGrain.RejoinAsync
        IFederatedClientGrain.GetAsync
        IFederatedClientGrain.ForgetAsync
        IFederatedClientGrain.CheckInAsync
        IFederatedClientGrain.GetModelAsync
        IFederatedClientGrain.GetAliasedModelAsync
        IFederatedClientGrain.ReadFileAsync
        IFederatedClientGrain.GetPlanAsync
        IFederatedClientGrain.ReadWeightsAsync
        IFederatedClientGrain.SubmitUpdateAsync
        IFederatedClientGrain.GetReceivedAsync
        IFederatedClientGrain.SendStepAsync
        IFederatedClientGrain.WaitStepAsync
        """;
}
