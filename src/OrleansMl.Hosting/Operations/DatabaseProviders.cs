using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Membership;
using OrleansMl.Services.Membership;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Connects Orleans' ADO.NET providers to OrleansMl's database.</summary>
internal static class DatabaseProviders
{
    private const string AdoNetStorage = "oml-ado-net";
    private const int MinVoteSeconds = 15;

    private static readonly TimeSpan OpenConnectionTimeout = TimeSpan.FromSeconds(2);

    public static void UseDatabaseMembership(this ISiloBuilder silo)
    {
        silo.UseAdoNetClustering(builder =>
            builder.Configure<IOrleansDatabase>(
                (options, database) =>
                {
                    options.Invariant = database.Invariant;
                    options.DataSource = database.MembershipDataSource;
                }
            )
        );
        silo.Services.AddSingleton<DatabaseMembership>();
        silo.Services.AddHostedService<MembershipHeartbeat>();

        silo.Services.AddOptions<ClusterMembershipOptions>()
            .Configure<SiloConfiguration>(ConfigureFailureDetection);
        silo.Configure<ConnectionOptions>(options =>
            options.OpenConnectionTimeout = OpenConnectionTimeout
        );
    }

    /// <summary>Adds the named storage of OrleansMl's grains, and a reminder table unless the silo has its own.</summary>
    public static void AddDatabaseState(this ISiloBuilder silo, SiloConfiguration configuration)
    {
        if (configuration.SharesDatabase)
        {
            silo.Services.AddSingleton(
                new ClusterLinks { IsSuspendable = !configuration.Membership.RemoveSilo }
            );
            silo.AddLinkMonitoring(
                TimeSpan.FromSeconds(configuration.Membership.LinkTimeoutSeconds)
            );
            silo.Services.AddSingleton(provider => new DatabaseCaches(silo.Services, provider));
            silo.Services.AddHostedService<LinkTelemetry>().AddHostedService<RollbackRecovery>();
        }

        silo.AddAdoNetGrainStorage(AdoNetStorage, builder => builder.Configure<
                IOrleansDatabase,
                ContractsGrainStorageSerializer
            >(
                (options, database, serializer) =>
                {
                    options.Invariant = database.Invariant;
                    options.DataSource = database.DataSource;
                    options.GrainStorageSerializer = serializer;
                    // Sequences and jobs are short-lived, and an empty row for each would fill the table.
                    options.DeleteStateOnClear = true;
                }
            ));
        silo.Services.AddKeyedSingleton(GrainStorageNames.Default, (services, _) =>
            CreateGrainStorage(services)
        );

        // A table that an application registers later also wins, as the last registration.
        silo.AddReminders();
        silo.Services.TryAddSingleton<IReminderTable>(CreateReminderTable);
    }

    private static IGrainStorage CreateGrainStorage(IServiceProvider services)
    {
        var storage = services
            .GetRequiredService<IOrleansDatabase>()
            .GroupWrites(
                services.GetRequiredKeyedService<IGrainStorage>(AdoNetStorage),
                services.GetRequiredService<ContractsGrainStorageSerializer>(),
                GetServiceId(services)
            );
        return services.GetService<Lazy<DeadSiloFencing>>() is { } fencing
            ? ActivatorUtilities.CreateInstance<FencedGrainStorage>(services, storage, fencing)
            : storage;
    }

    private static GroupedReminderTable CreateReminderTable(IServiceProvider services)
    {
        // Orleans' table is an internal class, so only its registration names it.
        var tableType = new ServiceCollection()
            .UseAdoNetReminderService(_ => { })
            .Last(service => service.ServiceType == typeof(IReminderTable))
            .ImplementationType!;

        var database = services.GetRequiredService<IOrleansDatabase>();
        var options = Options.Create(
            new AdoNetReminderTableOptions
            {
                Invariant = database.Invariant,
                DataSource = database.DataSource,
            }
        );
        var table = (IReminderTable)ActivatorUtilities.CreateInstance(services, tableType, options);
        return new GroupedReminderTable(
            table,
            database,
            GetServiceId(services),
            services.GetService<ClusterLinks>() is { IsSuspendable: true }
                ? services.GetRequiredService<Lazy<SiloRelay>>()
                : null
        );
    }

    private static string GetServiceId(IServiceProvider services) =>
        services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId;

    private static void ConfigureFailureDetection(
        ClusterMembershipOptions options,
        SiloConfiguration configuration
    )
    {
        var membership = configuration.Membership;
        var probe = TimeSpan.FromSeconds(membership.ProbeTimeoutSeconds);

        options.ProbeTimeout = probe;
        // Otherwise Orleans adapts the timeout to the fastest responses, which a busy training silo would miss.
        options.MinProbeTimeout = probe;
        // This times the missed probe limit is how long a suspended process with an open connection counts as alive.
        options.MaxProbeTimeout = probe * 2;
        options.NumMissedProbesLimit = membership.MissedProbes;
        options.NumVotesForDeathDeclaration = membership.VotesForDeath;
        // A silo repeats its vote with every missed probe. With Orleans' two minutes, the votes from separate faults would add up.
        options.DeathVoteExpirationTimeout =
            TimeSpan.FromSeconds(MinVoteSeconds) + probe * membership.MissedProbes * 2;
        options.NumProbedSilos = membership.ProbedSilos;
        options.TableRefreshTimeout = TimeSpan.FromSeconds(membership.TableRefreshSeconds);
        options.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(membership.AliveMarkSeconds);
        options.NumMissedTableIAmAliveLimit = 3;
    }
}
