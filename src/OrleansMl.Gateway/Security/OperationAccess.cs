using OrleansMl.Contracts.Trust;
using static OrleansMl.Contracts.Trust.Permission;

namespace OrleansMl.Gateway.Security;

/// <summary>
/// The requirements of the operations that both the API and the console offer. The API's route, the console's route and the button
/// that leads to it all use the same entry. An operation that only the API offers declares its requirement on its route.
/// </summary>
internal static class OperationAccess
{
    public static readonly AccessRequirement ImportDataset = new(Train, ModelScope.None);
    public static readonly AccessRequirement BlockDatasetVersion = new(Operate, ModelScope.None);
    public static readonly AccessRequirement EditLabeling = new(Train, ModelScope.None);
    public static readonly AccessRequirement LabelRows = new(Train, ModelScope.None);
    public static readonly AccessRequirement ReadLineage = new(Read, ModelScope.All);

    public static readonly AccessRequirement ReadRun = new(Read, ModelScope.Checked);
    public static readonly AccessRequirement SubmitRun = new(Train, ModelScope.Checked);
    public static readonly AccessRequirement ControlRun = new(Train, ModelScope.Checked);
    public static readonly AccessRequirement ReadExperiments = new(Read, ModelScope.All);
    public static readonly AccessRequirement ReadFederatedJob = new(Read, ModelScope.Checked);
    public static readonly AccessRequirement ControlFederatedJob = new(Train, ModelScope.Checked);
    public static readonly AccessRequirement EnrollDevices = new(Operate, ModelScope.All);

    public static readonly AccessRequirement ReadModel = new(Read, ModelScope.Route);
    public static readonly AccessRequirement ReadReport = new(Read, ModelScope.Route);
    public static readonly AccessRequirement Predict = new(Permission.Predict, ModelScope.Route);
    public static readonly AccessRequirement PromoteModel = new(Operate, ModelScope.Route);
    public static readonly AccessRequirement ImportModel = new(Operate, ModelScope.Route);
    public static readonly AccessRequirement SetServingPolicy = new(Operate, ModelScope.Route);
    public static readonly AccessRequirement ControlCanary = new(Operate, ModelScope.Route);

    public static readonly AccessRequirement ControlRetraining = new(Operate, ModelScope.Route);
    public static readonly AccessRequirement PublishToDevices = new(Operate, ModelScope.Route);
    public static readonly AccessRequirement ReadPipelines = new(Read, ModelScope.All);

    public static readonly AccessRequirement ReadTasks = new(Read, ModelScope.All);
    public static readonly AccessRequirement SubmitTask = new(Train, ModelScope.All);
    public static readonly AccessRequirement ControlTask = new(Train, ModelScope.All);
    public static readonly AccessRequirement RunCode = new(Permission.RunCode, ModelScope.All);
    public static readonly AccessRequirement ReadFlows = new(Read, ModelScope.All);
    public static readonly AccessRequirement RunFlow = new(Train, ModelScope.All);
    public static readonly AccessRequirement ControlFlow = new(Operate, ModelScope.All);
    public static readonly AccessRequirement ListSchedules = new(Read, ModelScope.All);
    public static readonly AccessRequirement ReadSchedule = new(Read, ModelScope.Checked);
    public static readonly AccessRequirement ControlSchedule = new(Train, ModelScope.Checked);
    public static readonly AccessRequirement ReadTopics = new(Read, ModelScope.All);
    public static readonly AccessRequirement ControlConsumerGroup = new(Operate, ModelScope.All);

    public static readonly AccessRequirement ReadTrash = new(Read, ModelScope.Checked);
    public static readonly AccessRequirement DeleteOrRestore = new(Operate, ModelScope.Checked);
    public static readonly AccessRequirement ApplyRetention = new(Operate, ModelScope.All);
    public static readonly AccessRequirement ReadStorage = new(Read, ModelScope.All);
    public static readonly AccessRequirement Erase = new(Administer, ModelScope.All);
    public static readonly AccessRequirement ReadProjects = new(Read, ModelScope.All);
    public static readonly AccessRequirement ManageKeys = new(Administer, ModelScope.All);
    public static readonly AccessRequirement ReadAuditLog = new(Administer, ModelScope.All);
}
