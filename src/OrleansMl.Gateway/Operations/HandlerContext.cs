using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Operations;

/// <summary>Shortcuts from a request to services that most handlers need.</summary>
internal static class HandlerContext
{
    extension(HttpContext context)
    {
        public IGrainFactory Grains => context.RequestServices.GetRequiredService<IGrainFactory>();

        public TGrain Grain<TGrain>(string key)
            where TGrain : IGrainWithStringKey => context.Grains.GetGrain<TGrain>(key);

        /// <summary>Returns a per-model grain after checking that the model exists. A missing model would otherwise show empty traffic, no alerts and a default policy.</summary>
        /// <exception cref="Contracts.NotFoundException">No such model.</exception>
        public async Task<TGrain> OfModelAsync<TGrain>(string model)
            where TGrain : IGrainWithStringKey
        {
            await context
                .RequestServices.GetRequiredService<ModelRoutes>()
                .GetAsync(model, context.RequestAborted);
            return context.Grain<TGrain>(model);
        }

        /// <summary>The gateway's limits.</summary>
        public GatewayOptions Options =>
            context.RequestServices.GetRequiredService<IOptions<GatewayOptions>>().Value;
    }
}
