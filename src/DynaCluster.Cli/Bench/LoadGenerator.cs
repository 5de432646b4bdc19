namespace DynaCluster.Cli.Bench;

/// <summary>
/// Runs one <see cref="LoadStep"/>. Operation N is due N / rate seconds after the start. A free connection takes the
/// next number and sleeps until then. Latency counts from that time, so a stall counts against every operation that it
/// delays (no coordinated omission). No request is retried.
/// </summary>
internal sealed class LoadGenerator
{
    /// <summary>Bounds how long a sleeping thread overlooks the end of the step.</summary>
    private const double SleepSecondsMax = 0.1;

    /// <summary>The schedule starts when the threads have had this long each to wake up, and a little more.</summary>
    private const double WakeUpSeconds = 0.0002;

    private const int UnsentSlices = 1000;

    private static readonly CallFailure s_missingItem = new(200, "MissingItem", "A written item was not found");

    private readonly LoadTable _table;
    private readonly LoadStep _step;
    private readonly TimeProvider _time;
    private readonly KeyChooser _keys;
    private readonly StepResult _result;
    private readonly EndpointSchedule[] _schedules;

    /// <summary>For each connection, the seconds after the start at which its last operation ended.</summary>
    private readonly double[] _lastDone;
    private readonly TaskCompletionSource _started = new();
    private readonly TaskCompletionSource _ended = new();
    private int _connected;
    private int _finished;
    private long _begun;
    private TimeSpan _cpuBefore;

    /// <summary>The seconds after the start at which the schedule ends.</summary>
    private double _end;

    public LoadGenerator(LoadTable table, LoadStep step)
    {
        (_table, _step, _time, _end) = (table, step, table.Target.Time, step.Duration.TotalSeconds);
        _keys = new KeyChooser(step.Mix.Distribution, step.Mix.Keys ?? table.Layout.Items);
        double useful = step.Rate > 0 ? Math.Max(step.Rate, table.Target.Endpoints.Count) : step.Connections;
        _result = new StepResult(step, (int)Math.Min(step.Connections, useful));
        _lastDone = new double[_result.Connections];
        int endpoints = Math.Min(table.Target.Endpoints.Count, _result.Connections);
        _schedules = [.. Enumerable.Range(0, endpoints).Select(one => new EndpointSchedule(step.Rate, one, endpoints))];
    }

    private double Now => (double)(_time.GetTimestamp() - _begun) / _time.TimestampFrequency;

    private double End => Volatile.Read(ref _end);

    /// <param name="progress">Is called a few times a second with the measurements so far.</param>
    public async Task<StepResult> RunAsync(Action<StepResult>? progress, CancellationToken token)
    {
        void Tick()
        {
            if (_started.Task.IsCompleted)
            {
                _result.Seconds = Math.Max(0, Now);
                progress?.Invoke(_result);
            }
        }

        void EndNow() => Volatile.Write(ref _end, _started.Task.IsCompleted ? Math.Min(End, Math.Max(0, Now)) : 0);
        using (_step.Until.Register(EndNow))
        {
            await LoadThreads.RunAsync(_result.Connections, Work, Tick, _time, token);
        }

        _result.Seconds = Math.Max(End, _lastDone.Max());
        Array.ForEach(_step.Rate > 0 ? _schedules : [], CountUnsent);
        return _result;
    }

    private void Work(int number, CancellationToken token)
    {
        using SignedConnection connection = new(_table.Keys, number, _table.Layout.RequestBytesMax, token);
        _ = connection.Open(); // if this fails, the first operation tries again and counts the failure
        if (Interlocked.Increment(ref _connected) == _result.Connections)
        {
            _ = _table.Keys.Current();
            _cpuBefore = Environment.CpuUsage.TotalTime;
            double lead = 0.02 + (WakeUpSeconds * _result.Connections);
            _begun = _time.GetTimestamp() + (long)(lead * _time.TimestampFrequency);
            _started.SetResult();
        }

        _started.Task.Wait(token);
        Send(connection, number, token);
        if (Interlocked.Increment(ref _finished) == _result.Connections)
        {
            _result.Cpu = Environment.CpuUsage.TotalTime - _cpuBefore;
            _ended.SetResult();
        }

        _ended.Task.Wait(token); // closing the connections would delay the last operations
    }

    private void Send(SignedConnection connection, int number, CancellationToken token)
    {
        EndpointSchedule? schedule = _step.Rate > 0 ? _schedules[number % _schedules.Length] : null;
        Random random = _table.CreateRandom();
        using ManualResetEventSlim wakeUp = new(initialState: false, spinCount: 0);
        for (double free = Now; free < End + _step.Grace.TotalSeconds; free = Now)
        {
            double due = schedule?.Take(wakeUp, token) ?? Math.Max(0, free);
            double sent;
            while ((sent = Now) < due && due < End)
            {
                token.ThrowIfCancellationRequested();
                LoadThreads.Sleep(Math.Min(due - sent, SleepSecondsMax));
            }

            schedule?.EndWait();
            if (due >= End)
            {
                return;
            }

            LoadOperation operation = _step.Mix.Choose(random);
            CallFailure? failure = Perform(operation, connection, random);
            double done = _lastDone[number] = Now;
            if (failure is not null)
            {
                _result.AddFailure(failure, done - sent);
                continue;
            }

            _result.AddSuccess(operation, done - due, sent - Math.Max(due, free), done - sent);
            _step.Observer?.Invoke(operation, due, done - due);
        }
    }

    private CallFailure? Perform(LoadOperation operation, SignedConnection connection, Random random)
    {
        long key = operation == LoadOperation.Insert ? _table.TakeNewKey() : _keys.Next(random, _table.NewestKey);
        CallFailure? Call(LoadOperation one) => connection.Call(
            TableLayout.TargetOf(one),
            _table.Layout.WriteRequest(one, key, _step.Mix.IsConsistent, random, connection.Body));

        if (Call(operation) is { } failure)
        {
            return failure;
        }

        if (operation == LoadOperation.Insert)
        {
            _table.NewestKey = key;
        }

        // An inserted item may be absent: its write may be in flight, have failed, or not have reached this replica.
        return operation is LoadOperation.Get or LoadOperation.ReadModifyWrite && key < _table.Layout.Items
                && connection.Response.IndexOf("\"Item\""u8) < 0 ? s_missingItem
            : operation == LoadOperation.ReadModifyWrite ? Call(LoadOperation.Update)
            : null;
    }

    /// <summary>Counts them in slices, because a rate far above the server's can leave billions.</summary>
    private void CountUnsent(EndpointSchedule schedule)
    {
        long scheduled = schedule.CountBefore(End);
        long slice = Math.Max(1, (scheduled - schedule.Taken) / UnsentSlices);
        for (long first = schedule.Taken; first < scheduled; first += slice)
        {
            _result.AddUnsent(Math.Min(slice, scheduled - first), _result.Seconds - schedule.DueOf(first));
        }
    }
}
