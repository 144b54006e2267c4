using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Jobs.Simulation;

namespace OrleansMl.Core.Training.Workers;

/// <summary>One message between a silo and a worker.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(SiloHello), "siloHello")]
[JsonDerivedType(typeof(WorkerHello), "workerHello")]
[JsonDerivedType(typeof(StartJob), "start")]
[JsonDerivedType(typeof(StopTraining), "stop")]
[JsonDerivedType(typeof(HandOverTraining), "handOver")]
[JsonDerivedType(typeof(WorkerPing), "ping")]
[JsonDerivedType(typeof(WorkerHeartbeat), "heartbeat")]
[JsonDerivedType(typeof(WorkerProgress), "progress")]
[JsonDerivedType(typeof(WorkerCheckpoint), "checkpoint")]
[JsonDerivedType(typeof(WorkerCompleted), "completed")]
[JsonDerivedType(typeof(WorkerFailed), "failed")]
[JsonDerivedType(typeof(RoundOpened), "roundOpened")]
[JsonDerivedType(typeof(RoundClosing), "roundClosing")]
[JsonDerivedType(typeof(RoundChanges), "roundChanges")]
[JsonDerivedType(typeof(RoundStarted), "roundBegun")]
[JsonDerivedType(typeof(RoundChange), "roundChange")]
[JsonDerivedType(typeof(EventsRequested), "eventsWanted")]
[JsonDerivedType(typeof(EventsDelivered), "eventsCame")]
[JsonDerivedType(typeof(VersionExported), "versionMade")]
[JsonDerivedType(typeof(VersionRegistered), "versionRegistered")]
[JsonDerivedType(typeof(ModelsLoaded), "modelsLoaded")]
[JsonDerivedType(typeof(BatchRequested), "batchRequested")]
[JsonDerivedType(typeof(BatchScored), "batchScored")]
[JsonDerivedType(typeof(ScoringEnded), "scoringEnded")]
[JsonDerivedType(typeof(DevicesReady), "devicesReady")]
[JsonDerivedType(typeof(DeviceRequested), "deviceRequested")]
[JsonDerivedType(typeof(DeviceFinished), "deviceFinished")]
public abstract record WorkerMessage;
