using Orleans.Runtime.Services;

namespace OrleansMl.Services.Serving.Residency;

internal sealed class ServingSiloClient(IServiceProvider services)
    : GrainServiceClient<IServingSiloService>(services)
{
    public IServingSiloService At(SiloAddress silo) => GetGrainService(silo);
}
