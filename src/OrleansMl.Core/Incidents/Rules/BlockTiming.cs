namespace OrleansMl.Core.Incidents.Rules;

/// <summary>What is known about a block's place in time and its length.</summary>
/// <param name="FollowsPrevious">Whether the block is known to follow the one that it is compared with.</param>
/// <param name="IsShort">Whether the block seems to cover too little time for every column to change.</param>
/// <param name="IsBrief">Whether the block is one of many with few rows, in which only a gross change counts.</param>
internal readonly record struct BlockTiming(bool FollowsPrevious, bool IsShort, bool IsBrief);
