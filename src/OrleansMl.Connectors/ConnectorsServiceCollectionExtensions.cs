using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Connectors.Sql;
using OrleansMl.Connectors.Tables;
using OrleansMl.Core.Connections;

namespace OrleansMl.Connectors;

public static class ConnectorsServiceCollectionExtensions
{
    public static IServiceCollection AddOrleansMlConnectors(this IServiceCollection services)
    {
        services.AddSingleton<SqlConnections>();
        services.AddSingleton<IConnector, SqlConnector>();
        services.AddSingleton<IScoreWriter, TableScoreWriter>();
        return services;
    }
}
