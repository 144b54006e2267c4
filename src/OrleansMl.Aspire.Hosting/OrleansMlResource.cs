using OrleansMl.Aspire.Hosting;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// An OrleansMl cluster. Its silos are the resources <c>NAME-1</c>, <c>NAME-2</c> and so on. <c>WithEnvironment</c>,
/// <c>WithReference</c> and <c>WaitFor</c> apply to every silo.
/// </summary>
public sealed class OrleansMlResource
    : Resource,
        IResourceWithConnectionString,
        IResourceWithEnvironment,
        IResourceWithWaitSupport
{
    internal OrleansMlResource(string name, SiloFactory factory)
        : base(name) => Factory = factory;

    /// <summary><c>Endpoints=URL,URL</c>, followed by <c>;ApiKey=KEY</c> if the cluster has a key.</summary>
    public ReferenceExpression ConnectionStringExpression
    {
        get
        {
            var text = new ReferenceExpressionBuilder();
            foreach (var (index, silo) in Silos.Index())
            {
                text.AppendLiteral(index == 0 ? "Endpoints=" : ",");
                text.Append($"{silo.GetEndpoint(SiloFactory.Endpoint)}{Factory.Prefix}");
            }

            if (ApiKey is not null)
                text.Append($";ApiKey={ApiKey}");
            return text.Build();
        }
    }

    internal SiloFactory Factory { get; }

    internal List<IResourceWithEndpoints> Silos { get; } = [];

    internal IResourceWithConnectionString? Database { get; set; }

    internal ParameterResource? ApiKey { get; set; }

    // Each run is a new cluster over the same data, so that it does not wait for silos that a debugger killed.
    internal string ClusterId { get; } = Guid.NewGuid().ToString("N");
}
